// The web server of the artifacts: `store.ts PORT FOLDER`. It prints the offset of each archive that it sends. The file
// `fault` in FOLDER changes archives: `hang` sends half and then nothing, `short` announces that half as the whole, and
// `endless` sends more zeros than the machine's disk holds, and does not end.
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';

const [port, folder = ''] = process.argv.slice(2);

createServer(({ url = '', headers }, response) => {
  if (!existsSync(join(folder, url))) return void response.writeHead(404).end();
  const file = readFileSync(join(folder, url));
  const from = Number(/\d+/.exec(headers.range ?? '')?.[0] ?? 0);
  if (from > 0) response.writeHead(206, { 'content-range': `bytes ${from}-${file.length - 1}/${file.length}` });
  const isArchive = url.endsWith('.tar.zst');
  if (isArchive) process.stdout.write(`from byte ${from}\n`);
  const fault = isArchive && existsSync(join(folder, 'fault')) ? readFileSync(join(folder, 'fault'), 'utf8') : '';
  const half = file.subarray(from, file.length / 2);
  if (fault === 'hang') response.write(half);
  else if (fault === 'short') response.end(half);
  else if (fault === 'endless') response.write(Buffer.alloc(2 ** 24));
  else response.end(file.subarray(from));
}).listen(Number(port), '0.0.0.0', () => process.stdout.write('listening\n'));
