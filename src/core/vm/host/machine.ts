// How a virtual machine changes its proxy:
//
//   idle ──▶ downloading ──▶ verifying ──▶ staged ──▶ testing ──▶ joining ──▶ draining ──▶ idle, with the new revision
//              │ ▲             │ │                      │           │            │
//              └─┴─────────────┘ └──────────────────────┴───────────┴────────────┴───────▶ idle; the new one has failed
//
// - downloading: the signed metadata and the archive arrive; a version that is on the disk is staged at once
// - verifying: the archive is checked and unpacked; other problems than a wrong artifact are tried again
// - staged: the version is complete on the disk, and nothing of it runs
// - testing: the new proxy loads its configuration where no connection of a client reaches it
// - joining: the new proxy listens on the same ports as the old one; when it is ready, the interception rules change
// - draining: the old proxy has closed its ports and waits for its connections; then the machine's probe gets the time to fail
//
// The old proxy serves until the new one has proved twice that it works. If the new one ends in the phase `draining`,
// the old revision starts once more.
import { revisionNameProblem } from '../../std/revision-name.ts';
import { dueAtMs, type HostInput, type HostPolicy, type HostState, hasNewProxy, isAt, type Phase } from './state.ts';
import { after, type Step, start, stop } from './step.ts';

type FetchInput = Extract<HostInput, { kind: 'downloaded' | 'fetched' | 'fetch-failed' }>;

export function transition(policy: HostPolicy, state: HostState, input: HostInput, nowMs: number): Step {
  const [next, effects] = onInput(policy, state, input, nowMs);
  // A machine without any proxy has nothing to lose, and its control plane may only have been down.
  const isStuck = next !== state && next.phase.at === 'idle' && next.serving === undefined && next.failed !== undefined;
  const isRetried = isStuck && input.kind !== 'fetch-failed'; // a wrong artifact stays wrong
  // After a boot, the machine has no interception rules until this attempt.
  const retryAtMs = input.kind === 'resume' ? nowMs : nowMs + policy.startMs;
  return [isRetried ? { ...next, phase: { at: 'idle', retryAtMs } } : next, effects];
}

function onInput(policy: HostPolicy, state: HostState, input: HostInput, nowMs: number): Step {
  switch (input.kind) {
    case 'tag':
      return onTag(state, input.text, input.isPin);
    case 'downloaded':
    case 'fetched':
    case 'fetch-failed':
      return onFetch(policy, state, input, nowMs);
    case 'ready':
      return onReady(state, input.revision, nowMs);
    case 'intercepted':
      return onIntercepted(state, input.revision, nowMs);
    case 'drained':
      return onDrained(state, input.revision);
    case 'exited':
      return onExit(state, input);
    case 'unserved':
      return onUnserved(state);
    case 'tick':
      return onTick(policy, state, nowMs);
    case 'resume':
      return onResume(state, nowMs);
  }
}

/** A missing or invalid tag changes nothing. */
function onTag(state: HostState, text = '', isPin = false): Step {
  const revision = text.trim();
  if (revision === '') return [state, []];
  if (revision === state.requested) return [isPin ? state : withoutOldFailure(state), []];
  const problem = revisionNameProblem(revision);
  if (problem !== undefined)
    return [state, [{ kind: 'log', level: 'warn', message: `tag ignored: ${problem.message}` }]];
  // The failure stays in the report after a pin to the serving revision, so that the machine's group stays stopped.
  const failed = isPin && revision === state.serving ? state.failed : undefined;
  const requested = { ...state, requested: revision, failed };
  // The old proxy continues its drain beside the next change, also if the machine goes back to the same revision.
  if (state.phase.at === 'draining') return finish(requested, state.phase.revision);
  // An Envoy that is still starting cannot drain, but it may get connections. So the next change begins when it is ready.
  if (state.phase.at === 'joining') return [requested, []];
  const unfinished = state.phase.at === 'testing' ? [stop(state.phase.revision)] : [];
  return after(begin({ ...requested, phase: idle }), unfinished);
}

/** Clears the failure of a revision that is no longer requested. The tag may have changed during a pin, or while that revision joined. */
function withoutOldFailure(state: HostState): HostState {
  const { requested, serving, failed, phase } = state;
  const isOld = phase.at === 'idle' && requested === serving && failed !== undefined && failed.revision !== requested;
  return isOld ? { ...state, failed: undefined } : state;
}

/** Begins with the requested revision, unless it serves already or has failed. */
function begin(state: HostState): Step {
  const { requested, serving, failed } = state;
  if (requested === undefined || requested === serving || requested === failed?.revision) return [state, []];
  return download(state, requested);
}

function download(state: HostState, revision: string): Step {
  return [{ ...state, phase: { at: 'downloading', revision, attempts: 1 } }, [{ kind: 'fetch', revision }]];
}

function onFetch(policy: HostPolicy, state: HostState, input: FetchInput, nowMs: number): Step {
  const { phase } = state;
  const { revision } = input;
  if ((phase.at !== 'downloading' && phase.at !== 'verifying') || phase.revision !== revision) return [state, []];
  const { attempts } = phase;
  if (input.kind === 'downloaded') return [{ ...state, phase: { at: 'verifying', revision, attempts } }, []];
  if (input.kind === 'fetched') return [{ ...state, phase: { at: 'staged', revision, sinceMs: nowMs } }, []];
  if (input.isFinal) return fail(state, input.because);
  const pauseMs = Math.min(policy.longestRetryMs, policy.retryMs * 2 ** (attempts - 1));
  const message = `cannot download ${revision}: ${input.because}; next attempt in ${pauseMs / 1000} s`;
  const retry = { at: 'downloading', revision, attempts: attempts + 1, retryAtMs: nowMs + pauseMs } as const;
  return [{ ...state, phase: { ...retry, downloadError: input.because } }, [{ kind: 'log', level: 'warn', message }]];
}

function startStaged(state: HostState, revision: string, nowMs: number): Step {
  // Without a proxy that serves, there is nothing to protect from a test.
  const isFirst = state.serving === undefined;
  const phase = { at: isFirst ? 'joining' : 'testing', revision, sinceMs: nowMs } as const;
  return [{ ...state, phase }, [{ kind: isFirst ? 'start' : 'test', revision }]];
}

function onReady(state: HostState, revision: string, nowMs: number): Step {
  const joining = { at: 'joining', revision, sinceMs: nowMs } as const;
  if (isAt(state, 'testing', revision)) return [{ ...state, phase: joining }, [stop(revision), start(revision)]];
  const needsRules = isAt(state, 'joining', revision) || (revision === state.serving && state.phase.at !== 'draining');
  return [state, needsRules ? [{ kind: 'intercept', revision }] : []];
}

function onIntercepted(before: HostState, revision: string, nowMs: number): Step {
  if (!isAt(before, 'joining', revision)) return [before, []];
  const state = { ...before, failed: undefined };
  if (state.serving === undefined) return finish(state, revision);
  const effects = [{ kind: 'drain', revision: state.serving }] as const;
  if (state.requested !== revision) return after(finish(state, revision), effects);
  return [{ ...state, phase: { at: 'draining', revision, sinceMs: nowMs } }, effects];
}

/** The new revision serves alone. */
function finish(state: HostState, revision: string): Step {
  const kept = [...new Set([revision, state.serving ?? revision])];
  return after(begin({ ...state, serving: revision, phase: idle }), [
    { kind: 'keep', revisions: kept },
    { kind: 'log', level: 'info', message: `${revision} serves` },
  ]);
}

function onDrained(state: HostState, revision: string): Step {
  const { phase, serving } = state;
  return phase.at === 'draining' && revision === serving ? finish(state, phase.revision) : [state, []];
}

function onExit(state: HostState, { revision, because }: Extract<HostInput, { kind: 'exited' }>): Step {
  const { phase, serving } = state;
  if (hasNewProxy(phase) && phase.revision === revision) return fail(state, because);
  if (revision !== serving) return [state, []];
  return [state, [{ kind: 'log', level: 'error', message: `${revision} ended: ${because}` }, start(revision)]];
}

/** The old revision goes on. */
function fail(state: HostState, because: string): Step {
  const { phase, serving } = state;
  if (phase.at === 'idle') return [state, []];
  const { revision } = phase;
  const failed = { ...state, phase: idle, failed: { revision, because } };
  // Does nothing if the old proxy has not closed its ports yet.
  const hasJoined = phase.at === 'joining' || phase.at === 'draining';
  const restore = hasJoined && serving !== undefined ? [start(serving)] : [];
  const message = `${revision} failed: ${because}`;
  return after(begin(failed), [stop(revision), ...restore, { kind: 'log', level: 'error', message }]);
}

/** The old revision does not go on either, for example because its control plane was removed while the machine was off. */
function onUnserved(state: HostState): Step {
  const { phase, serving, requested, failed } = state;
  const isStuck = phase.at === 'idle' && serving !== undefined && failed !== undefined && failed.revision === requested;
  return isStuck ? download(state, failed.revision) : [state, []];
}

function onTick(policy: HostPolicy, state: HostState, nowMs: number): Step {
  const { phase } = state;
  if (nowMs < (dueAtMs(policy, state) ?? Number.POSITIVE_INFINITY)) return [state, []];
  // The failure stays in the report until a proxy serves, because mxrc counts it.
  if (phase.at === 'idle') return state.failed === undefined ? [state, []] : download(state, state.failed.revision);
  if (phase.at === 'staged') return startStaged(state, phase.revision, nowMs);
  if (phase.at !== 'downloading') return fail(state, `it was not ready after ${policy.startMs / 1000} s`);
  return [{ ...state, phase: { ...phase, retryAtMs: undefined } }, [{ kind: 'fetch', revision: phase.revision }]];
}

/**
 * Continues after a restart of the daemon or of the machine. If the old proxy drains already, the new one must get ready
 * once more, because it may have ended meanwhile.
 */
function onResume(state: HostState, nowMs: number): Step {
  const { phase, serving } = state;
  const restore = serving === undefined ? [] : [start(serving)];
  if (!hasNewProxy(phase)) return after(begin({ ...state, phase: idle }), restore);
  const { revision } = phase;
  const isTest = phase.at === 'testing';
  return [
    { ...state, phase: { at: isTest ? 'testing' : 'joining', revision, sinceMs: nowMs } },
    [...(phase.at === 'draining' ? [] : restore), { kind: isTest ? 'test' : 'start', revision }],
  ];
}

const idle: Phase = { at: 'idle' };
