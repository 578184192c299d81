// The library's KubeConfig with what kubectl also supports: empty files, merge keys, `tokenFile`, all fields of impersonation, the renewal
// of ID tokens, and the relative path, the input and the prompt of a login program.
import { type SpawnOptionsWithoutStdio, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { OutgoingHttpHeaders } from 'node:http';
import { basename, dirname, resolve } from 'node:path';
import { type Cluster, KubeConfig, type User } from '@kubernetes/client-node';
import { CORE_SCHEMA, loadAll, mergeTag } from 'js-yaml';
import { asList, asObject, type JsonObject, objectAt, objectsAt, textAt } from '../../core/std/json.ts';
import type { Environment } from '../node/proxy-for.ts';
import { currentIdToken } from './id-token.ts';

interface FullUser extends User {
  readonly tokenFile?: string | undefined;
  readonly headers?: OutgoingHttpHeaders;
}

export class KubectlConfig extends KubeConfig {
  /** The files that were loaded or merged. */
  files: readonly string[] = [];

  /** @param env the environment for kubectl */
  constructor(env: Environment = {}) {
    super();
    // The library has no option for this.
    const { authenticators } = this as unknown as { readonly authenticators: readonly object[] };
    for (const each of authenticators) {
      if ('execFn' in each) each.execFn = spawnWithPrompt;
      if ('getClient' in each) Object.assign(each, { getToken: (user: User) => this.#idToken(user, env) });
    }
  }

  override loadFromFile(path: string): void {
    // As in kubectl, only the first document counts, and the last of two equal keys wins.
    const [file] = loadAll(readFileSync(path, 'utf8'), { schema: CORE_SCHEMA.withTags(mergeTag), json: true });
    if (file === undefined || file === null) return;
    this.loadFromString(JSON.stringify(file));
    this.makePathsAbsolute(dirname(path));
    this.files = [path];
    const written = objectsAt(asObject(file), 'users');
    this.users = this.users.map((user, index) => complete(user, asObject(written[index]?.['user']), dirname(path)));
  }

  override async applyToHTTPSOptions(options: Parameters<KubeConfig['applyToHTTPSOptions']>[0]): Promise<void> {
    const user: FullUser | null = this.getCurrentUser();
    if (user?.exec) setExecInfo(user.exec, this.getCurrentCluster());
    await super.applyToHTTPSOptions(options).catch(failWithoutOutput);
    // As in Go, the cluster's CA may be an intermediate.
    Object.assign(options, { allowPartialTrustChain: true });
    // Other programs renew the file.
    const token = user?.tokenFile ? (await readFile(user.tokenFile, 'utf8')).trim() : '';
    const authorization = token === '' ? {} : { Authorization: `Bearer ${token}` };
    Object.assign((options.headers ??= {}), user?.headers, authorization);
  }

  async #idToken(user: User, env: Environment): Promise<string> {
    const { files, currentContext: context } = this;
    const read = (): string => idTokenOf(files.flatMap(usersIn).find(({ name }) => name === user.name));
    const token = await currentIdToken(idTokenOf(user), { files, context, env, read });
    user.authProvider.config = { ...user.authProvider.config, 'id-token': token };
    return token;
  }
}

function idTokenOf(user: User | undefined): string {
  return textAt(asObject(user?.authProvider?.config), 'id-token') ?? '';
}

function usersIn(path: string): readonly User[] {
  const config = new KubectlConfig();
  try {
    config.loadFromFile(path);
  } catch {
    // The parser's error would quote the file, with its tokens.
    throw new Error(`cannot read the kubeconfig ${path} again`);
  }
  return config.getUsers();
}

const promptAfterMs = 2000;

/** A login program may ask on stderr for a device code, and wait. The library shows that text only after a failure. */
function spawnWithPrompt(command: string, args: readonly string[] = [], options: SpawnOptionsWithoutStdio = {}) {
  const child = spawn(command, args, options);
  // Otherwise a program that asks for a password would wait forever.
  child.stdin.end();
  let early = '';
  child.stderr.on('data', (text: string) => (early += text));
  const timer = setTimeout(() => {
    process.stderr.write(early);
    child.stderr.on('data', (text: string) => process.stderr.write(text));
  }, promptAfterMs);
  return child.on('close', () => clearTimeout(timer));
}

/** The error of JSON.parse quotes the text, which may be a token. */
function failWithoutOutput(error: unknown): never {
  if (error instanceof Error && error.message.trim() === '')
    throw new Error('the login program of the kubeconfig failed without a message');
  throw error instanceof SyntaxError ? new Error('the login program did not print an ExecCredential in JSON') : error;
}

/** Paths are relative to the folder of the kubeconfig. A command without a folder is looked up in PATH. */
function complete(user: User, written: JsonObject, folder: string): FullUser {
  const [tokenFile, command = ''] = [textAt(written, 'tokenFile'), textAt(objectAt(written, 'exec'), 'command')];
  const exec = basename(command) === command ? user.exec : { ...user.exec, command: resolve(folder, command) };
  return { ...user, exec, tokenFile: tokenFile && resolve(folder, tokenFile), headers: impersonation(written) };
}

/** The library sends only the field `as`. */
function impersonation(user: JsonObject): OutgoingHttpHeaders {
  const uid = textAt(user, 'as-uid');
  const extra = Object.entries(objectAt(user, 'as-user-extra'));
  const headers: readonly (readonly [string, unknown])[] = [
    ['Impersonate-Group', user['as-groups']],
    ['Impersonate-Uid', uid ? [uid] : []],
    ...extra.map(([key, values]) => [`Impersonate-Extra-${encodeURIComponent(key)}`, values] as const),
  ];
  const given = headers.filter(([, values]) => asList(values).length > 0);
  return Object.fromEntries(given.map(([name, values]) => [name, asList(values).map(String)]));
}

interface Exec {
  readonly apiVersion?: string;
  readonly provideClusterInfo?: boolean;
  env?: readonly { readonly name: string; readonly value: string }[] | null;
}

/** The library gives the program no terminal, so it is not interactive. */
function setExecInfo(exec: Exec, cluster: Cluster | null): void {
  const name = 'KUBERNETES_EXEC_INFO';
  const spec = { interactive: false, cluster: exec.provideClusterInfo && cluster ? clusterInfo(cluster) : undefined };
  const value = JSON.stringify({ apiVersion: exec.apiVersion, kind: 'ExecCredential', spec });
  exec.env = [...(exec.env ?? []).filter((each) => each.name !== name), { name, value }];
}

function clusterInfo({ server, tlsServerName, skipTLSVerify, caData, caFile, proxyUrl }: Cluster): object {
  return {
    server,
    'tls-server-name': tlsServerName,
    'insecure-skip-tls-verify': skipTLSVerify,
    'certificate-authority-data': caFile ? readFileSync(caFile, 'base64') : caData,
    'proxy-url': proxyUrl,
  };
}
