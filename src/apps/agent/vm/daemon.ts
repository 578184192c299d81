// The daemon: feeds the state machine of core/vm/host, writes each new state to the disk, then performs its effects.
import {
  dueAtMs,
  type HostEffect,
  type HostInput,
  type HostReport,
  type HostState,
  ProxyHistory,
  reportHost,
  revisionOfRules,
  transition,
  usualHostPolicy,
} from '../../../core/vm/host/index.ts';
import type { Context } from '../part.ts';
import { pause } from '../pause.ts';
import { type DownloadOptions, Downloads } from './downloads.ts';
import { replaceRules } from './interception.ts';
import { Proxies } from './proxies.ts';
import { Queue } from './queue.ts';
import { serveReport } from './report.ts';
import { isReady } from './running.ts';
import { readPin, restoreState, writeDiskError, writeState } from './state-file.ts';
import type { ReadTag } from './tag.ts';
import { Trial, type TrialOptions } from './trial.ts';

/** After a state could not be written, for example because the disk is full. */
const writeAgainMs = 10_000;
const interceptAgainMs = 5000;
const firstVersionPollMs = 200;

export interface DaemonOptions extends TrialOptions, DownloadOptions {
  readonly readTag: ReadTag;
  readonly tagEveryMs: number;
}

export class Daemon {
  readonly #context: Context;
  readonly #options: DaemonOptions;
  readonly #proxies: Proxies;
  readonly #trial: Trial;
  readonly #downloads: Downloads;
  readonly #effects: Queue;
  /** Changes of rules can take long, so other effects do not wait for them. */
  readonly #rules: Queue;
  readonly #history: ProxyHistory;
  #state: HostState;
  #pinned: string | undefined;
  /** Why the last state could not be written. */
  #problem: string | undefined;
  #lastMessage = '';
  /** Whether this daemon has written interception rules. */
  #hasRules = false;

  constructor(options: DaemonOptions, context: Context) {
    const feed = (input: HostInput): void => this.#feed(input);
    this.#context = context;
    this.#options = options;
    this.#proxies = new Proxies(options.folders, context.host, feed);
    this.#trial = new Trial(options, context, feed);
    this.#downloads = new Downloads(options, context, feed);
    this.#effects = new Queue(context);
    this.#rules = new Queue(context);
    this.#history = new ProxyHistory(usualHostPolicy, context.host.clock.nowMs());
    this.#state = restoreState(context.host, options.folders);
  }

  /** Continues what an earlier daemon has begun, and runs until the process ends. */
  async run(): Promise<never> {
    void this.#ensureRules();
    this.#resume();
    void this.#followTag();
    void serveReport(() => this.#report(), this.#context);
    for (;;) {
      const pauseMs = await this.#proxies.poll();
      const nowMs = this.#context.host.clock.nowMs();
      if (this.#history.isUnserved(this.#proxies.hasReady(), nowMs)) this.#feed({ kind: 'unserved' });
      const tickAtMs = dueAtMs(usualHostPolicy, this.#state) ?? Number.POSITIVE_INFINITY;
      // No deadline passes while the disk is full: `resume` restarts it afterwards.
      if (this.#problem === undefined && nowMs >= tickAtMs) this.#feed({ kind: 'tick' });
      await pause(this.#context.host, pauseMs);
    }
  }

  #report(): HostReport {
    const crashes = this.#history.countCrashes(this.#state.serving, this.#context.host.clock.nowMs());
    return reportHost(this.#state, { pinned: this.#pinned, crashes, diskError: this.#problem });
  }

  /** A boot removes the rules. Without them, clients reach the application without any policy, so they do not wait for a ready proxy. */
  async #ensureRules(): Promise<void> {
    while (revisionOfRules(this.#state) === undefined) await pause(this.#context.host, firstVersionPollMs);
    while (!this.#hasRules) {
      this.#rules.add(() => this.#addRules());
      await this.#rules.finished();
      await pause(this.#context.host, interceptAgainMs);
    }
  }

  async #addRules(): Promise<void> {
    const { host, log } = this.#context;
    const revision = revisionOfRules(this.#state);
    if (this.#hasRules || revision === undefined) return;
    const slot = this.#proxies.slotOf(revision);
    if (slot !== undefined && (await isReady(host, slot))) return; // the effect `intercept` follows
    const because = await replaceRules(host, this.#options.folders, { revision, slot: slot ?? 0, isReady: false });
    this.#hasRules = because === undefined;
    if (because === undefined) return;
    log('error', 'cannot add the interception rules', { problem: because });
    if (this.#state.serving === undefined) this.#feed({ kind: 'exited', revision, because });
  }

  /** A pin replaces the tag. */
  async #followTag(): Promise<never> {
    const { readTag, tagEveryMs } = this.#options;
    for (;;) {
      this.#pinned = readPin(this.#context.host, this.#options.folders);
      this.#feed({ kind: 'tag', text: this.#pinned ?? (await readTag()), isPin: this.#pinned !== undefined });
      await pause(this.#context.host, tagEveryMs);
    }
  }

  #feed(input: HostInput): void {
    const { host, log } = this.#context;
    this.#history.record(input, this.#state.serving, host.clock.nowMs());
    const [next, effects] = transition(usualHostPolicy, this.#state, input, host.clock.nowMs());
    const problem = next === this.#state ? undefined : writeState(host, this.#options.folders, next);
    if (problem !== undefined) return this.#keepState(problem);
    if (next.phase.at !== this.#state.phase.at) {
      log('info', `now ${next.phase.at}`, 'revision' in next.phase ? { revision: next.phase.revision } : {});
      this.#lastMessage = '';
    }
    if (input.kind === 'ready') this.#lastMessage = ''; // the next crash is logged too
    if (next.requested !== this.#state.requested) this.#downloads.abort();
    this.#state = next;
    for (const effect of effects) this.#effects.add(() => this.#perform(effect));
  }

  /** Keeps the last written state, as if the daemon had been killed before this input, and continues from there later. */
  #keepState(problem: string): void {
    const { host, log } = this.#context;
    const { serving } = this.#state;
    // After a boot or a crash, the rules would otherwise block all traffic until the disk has space.
    if (serving !== undefined && this.#proxies.areClosed()) this.#proxies.start(serving);
    if (this.#problem !== undefined) return;
    this.#problem = problem;
    writeDiskError(host, this.#options.folders, problem);
    log('error', 'cannot write the state, so the proxy stays as it is', { problem });
    host.clock.after(writeAgainMs, () => this.#resume());
  }

  #resume(): void {
    this.#problem = undefined;
    writeDiskError(this.#context.host, this.#options.folders, undefined);
    this.#feed({ kind: 'resume' });
  }

  #perform(effect: HostEffect): Promise<void> | void {
    switch (effect.kind) {
      case 'fetch':
        return effect.revision === this.#state.requested ? this.#downloads.fetch(effect.revision) : undefined;
      case 'start':
        this.#downloads.restore(effect.revision);
        return this.#proxies.start(effect.revision);
      case 'test':
        return void this.#trial.start(effect.revision);
      case 'intercept':
        return this.#intercept(effect.revision);
      case 'drain':
        return this.#proxies.drain(effect.revision);
      case 'stop':
        this.#trial.stop();
        return void this.#proxies.stop(effect.revision);
      case 'keep': // proxies that still drain need their versions too
        return this.#downloads.keep(() => [...effect.revisions, ...this.#proxies.revisions()]);
      case 'log':
        return this.#logOnce(effect);
    }
  }

  /** An invalid tag is read every few seconds. */
  #logOnce({ level, message }: Extract<HostEffect, { kind: 'log' }>): void {
    if (message !== this.#lastMessage) this.#context.log(level, message);
    this.#lastMessage = message;
  }

  /** A proxy that has ended or drains meanwhile gets no rules, and its result is not used. */
  #intercept(revision: string): void {
    const slot = this.#proxies.slotOf(revision);
    const isCurrent = (): boolean => this.#proxies.slotOf(revision) === slot;
    this.#rules.add(async () => {
      await this.#effects.finished(); // the last change of rules may have begun a drain
      if (slot === undefined || !isCurrent()) return;
      const because = await replaceRules(this.#context.host, this.#options.folders, { revision, slot, isReady: true });
      if (because === undefined) this.#hasRules = true;
      else await pause(this.#context.host, interceptAgainMs);
      if (!isCurrent()) return;
      this.#feed(because === undefined ? { kind: 'intercepted', revision } : { kind: 'exited', revision, because });
    });
  }
}
