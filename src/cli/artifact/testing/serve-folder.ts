// A web server, or an S3 bucket, with its files in a folder.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { dirname, join } from 'node:path';
import { buffer } from 'node:stream/consumers';

/** Runs before the server answers a request, and can answer in its place. */
export type Intercept = (request: IncomingMessage, response: ServerResponse) => unknown;

export async function serveFolder(folder: string, authorization: RegExp, intercept?: Intercept): Promise<Server> {
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<ServerResponse> => {
    const path = join(folder, new URL(request.url ?? '', 'http://x').pathname);
    const body = await buffer(request);
    await intercept?.(request, response);
    if (response.headersSent) return response;
    if (!authorization.test(request.headers.authorization ?? '')) return response.writeHead(401).end();
    if (request.method === 'GET')
      return existsSync(path) ? response.end(readFileSync(path)) : response.writeHead(404).end();
    if (request.headers['if-none-match'] === '*' && existsSync(path)) return response.writeHead(412).end();
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, body);
    return response.end();
  };
  const server = createServer((request, response) => void answer(request, response));
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
  return server;
}
