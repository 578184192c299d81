// Where the application's metrics are: ISTIO_PROMETHEUS_ANNOTATIONS, which the injector writes from the pod's
// annotations. Source: Istio's pilot/cmd/pilot-agent/status/server.go.
import type { Problem } from '../../std/errors.ts';
import { asList, asObject, type JsonObject, parseObject, textAt } from '../../std/json.ts';
import { requestTarget } from '../../std/request-target.ts';
import { reservedPorts } from '../../workload/index.ts';

export interface ScrapeTarget {
  readonly port: number;
  readonly path: string;
}

/** The targets in their order; empty if scraping is disabled. */
export function parseScrapeTargets(
  text: string,
  statusPort: number,
): { readonly targets: readonly ScrapeTarget[]; readonly problems: readonly Problem[] } {
  if (text.trim() === '') return { targets: [], problems: [] };
  const annotations = parseObject(text);
  if (annotations === undefined)
    return { targets: [], problems: [problem('ISTIO_PROMETHEUS_ANNOTATIONS is not a JSON object')] };
  if (annotations['scrape'] === 'false') return { targets: [], problems: [] };
  const listed = asList(annotations['targets']).map(asObject);
  const targets: ScrapeTarget[] = [];
  const problems: Problem[] = [];
  for (const given of listed.length > 0 ? listed : [annotations]) {
    const target = readTarget(given);
    const message = `cannot scrape port ${textAt(given, 'port') || target.port}: it is not a valid port, or the proxy uses it`;
    if (isScrapable(target.port, statusPort)) targets.push(target);
    // Most versions of Istio's agent start with any port but the status port.
    else problems.push(problem(message, target.port === statusPort ? 'error' : 'warning'));
  }
  return { targets, problems };
}

/** The ports of the proxy are not scraped, because the answer would contain itself. */
function isScrapable(port: number, statusPort: number): boolean {
  return Number.isInteger(port) && port > 0 && port < 65_536 && port !== statusPort && !(port in reservedPorts);
}

function readTarget(target: JsonObject): ScrapeTarget {
  const port = target['port'] ?? '';
  const path = textAt(target, 'path') || '/metrics';
  return { port: port === '' ? 80 : Number(port), path: requestTarget(path) };
}

function problem(message: string, severity: Problem['severity'] = 'error'): Problem {
  return { code: 'scrape-target-invalid', severity, message };
}
