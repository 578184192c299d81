// The path and query that Go's HTTP client sends for the path of a probe or a scrape.

/** It drops the fragment, and escapes more characters before the query than in it. */
export function requestTarget(path: string): string {
  const [url = ''] = path.toWellFormed().split('#');
  const target = url
    .replace(/^[^?]*/, (text) => text.replaceAll(/["<>\\^`{|}]/g, (each) => encodeURI(each)))
    .replaceAll(/[^!-~]+/g, (text) => encodeURI(text));
  return target.startsWith('/') ? target : `/${target}`;
}
