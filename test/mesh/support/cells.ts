// The applications, sidecars and setups whose roll-outs are measured. A cell is an application with one kind of sidecar. The measurement,
// the test in CI and the test of docs/how-to/drain.md read this data.
import type { Kind } from '../pods/callers.ts';

interface Profile {
  /** The name in the documents. */
  readonly description: string;
  readonly kind: Kind;
  readonly path: string;
  readonly perSecond: number;
  /** The minimum number of calls during a measured roll-out. */
  readonly least: number;
  /** See ../pods/app.ts. */
  readonly env: Readonly<Record<string, string>>;
  /** terminationGracePeriodSeconds, if it is not Kubernetes' default of 30. */
  readonly graceSeconds?: number;
}

const short = { kind: 'http1', path: '/', perSecond: 100, least: 4000 } as const;

export const applications = {
  exit: {
    ...short,
    description: 'requests of 50 ms; exits at once on SIGTERM',
    env: { ON_TERM: 'exit', DELAY_MS: '50' },
  },
  close: {
    ...short,
    description: 'requests of 50 ms; closes its listener and finishes running requests',
    env: { ON_TERM: 'close', DELAY_MS: '50' },
  },
  long: {
    ...short,
    description: 'requests of 8 s; closes its listener and finishes running requests',
    perSecond: 20,
    least: 800,
    env: { ON_TERM: 'close', DELAY_MS: '8000' },
  },
  http2: {
    ...short,
    description: 'HTTP/2, requests of 50 ms; sends GOAWAY and finishes running requests',
    kind: 'http2',
    env: { ON_TERM: 'close', DELAY_MS: '50', PROTOCOL: 'http2' },
  },
  'call-out': {
    ...short,
    description:
      'requests of 50 ms; on SIGTERM serves and makes calls for 10 s, each over a new connection, then closes its listener',
    perSecond: 20,
    least: 800,
    env: {
      ON_TERM: 'call-out',
      DELAY_MS: '50',
      CALL_URL: 'http://client:9001/',
      REPORT_URL: 'http://client:9000/report',
    },
    graceSeconds: 150, // on a busy machine, its calls can take more than a minute
  },
  stream: {
    description: 'streams of 20 s; closes its listener and finishes running requests',
    kind: 'http1',
    path: '/stream',
    perSecond: 10,
    least: 400,
    env: { ON_TERM: 'close', DELAY_MS: '20000' },
    graceSeconds: 60,
  },
  websocket: {
    description: 'WebSockets; closes its listener, and each WebSocket with 1001 after 8 s',
    kind: 'websocket',
    path: '/',
    perSecond: 5,
    least: 200,
    env: { ON_TERM: 'close', GOODBYE_MS: '8000' },
    graceSeconds: 60,
  },
} as const satisfies Record<string, Profile>;

export type Application = keyof typeof applications;

export function profileOf(application: Application): Profile {
  return applications[application];
}

export const sidecars = ['native', 'classic'] as const;

export interface Cell {
  readonly application: Application;
  readonly sidecar: (typeof sidecars)[number];
}

export function cellName({ application, sidecar }: Cell): string {
  return `${application}-${sidecar}`;
}

export const allCells: readonly Cell[] = (Object.keys(applications) as Application[]).flatMap((application) =>
  sidecars.map((sidecar) => ({ application, sidecar })),
);

interface Setup {
  readonly injector: 'istiod' | 'fairway';
  readonly agent: 'istio' | 'fairway';
  /** The mutator `shutdown-guard`, 5 s. */
  readonly guard: boolean;
  /** `lifecycle.exitOnZeroActiveConnections` of fairway.yml. */
  readonly exitOnZero: boolean;
}

/** Ordered so that the injectors and the agent in the images are replaced only once. */
export const setups = {
  istio: { injector: 'istiod', agent: 'istio', guard: false, exitOnZero: false },
  guard: { injector: 'fairway', agent: 'istio', guard: true, exitOnZero: false },
  agent: { injector: 'fairway', agent: 'fairway', guard: false, exitOnZero: true },
  fairway: { injector: 'fairway', agent: 'fairway', guard: true, exitOnZero: true },
} as const satisfies Record<string, Setup>;

export type SetupName = keyof typeof setups;

/** CI moves these once with the setup `fairway`: the cases in which Istio loses most, and every protocol. */
export const ciCells: readonly Cell[] = [
  { application: 'long', sidecar: 'classic' },
  { application: 'http2', sidecar: 'native' },
  { application: 'websocket', sidecar: 'classic' },
  { application: 'call-out', sidecar: 'classic' },
];

/** The cells in which unchanged Istio loses most, measured in many roll-outs. */
export const worstCells: readonly Cell[] = [
  { application: 'exit', sidecar: 'classic' },
  { application: 'long', sidecar: 'classic' },
];
