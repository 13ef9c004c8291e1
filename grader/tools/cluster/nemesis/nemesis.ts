/** Runs clients and the nemesis against a real cluster, and then checks the history for linearizability. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '#contract';
import {
  type Circumstance,
  checkLinearizable,
  drawingOf,
  type History,
  keyValue,
  likelyCause,
  type Operation,
} from '#engine';
import type { Counterexample, KeyValueStore } from '#grading';
import type { FaultSpan, NemesisReport } from '#views';
import type { Cluster } from '../cluster.ts';
import type { Gateway } from '../gateway/gateway-process.ts';
import { type Input, machineTime, type Sessions } from '../gateway/sessions.ts';
import type { Failure } from '../node-process.ts';
import { changeMembers, injectFaults, pick } from './faults.ts';

const CLIENTS = 10;
/** The longest pause between two operations of a client. It keeps a laptop responsive and the history checkable. */
const THINK_MS = 30;
/** Three keys are in use at a time, and the oldest is retired after this many operations, which keeps values short. */
const OPERATIONS_PER_KEY = 60;
/** How long the cluster may go without answering once all faults have been repaired. */
const RECOVERY_MS = 15_000;

export interface NemesisRun extends Pick<NemesisReport, 'verdict' | 'counterexample' | 'faults' | 'seconds'> {
  /** Times are ms since the start, as in `faults`. */
  readonly history: History<Input>;
}

/**
 * The cluster must have just started, with no data, and the gateway must be recording its history. It is closed at the
 * end. The run ends early if a node fails or `signal` is aborted.
 */
export async function runNemesis(
  cluster: Cluster,
  sessions: Sessions,
  gateway: Gateway,
  seconds: number,
  signal: AbortSignal,
): Promise<NemesisRun> {
  const own: Operation<Input>[] = [];
  sessions.history = own;
  const faults: FaultSpan[] = [];
  const start = machineTime();
  const isCut = () => signal.aborted || cluster.firstFailure !== undefined;
  const isOver = () => isCut() || machineTime() > start + 1000 * seconds;
  const workload = new Workload();
  const clients = Array.from({ length: CLIENTS }, () => runClient(sessions, workload, isOver));
  await Promise.all([...clients, injectFaults(cluster, faults, isOver), changeMembers(cluster, faults, isOver)]);
  const hasRecovered = await readAll(sessions, workload.keys(), isCut);
  sessions.history = undefined;

  const recorded = [...own, ...(await gateway.close())].sort((a, b) => a.asked - b.asked);
  const clientNames = new Set(recorded.map(({ client }) => client));
  const names = new Map([...clientNames].map((client, place) => [client, `c${place + 1}`]));
  const history = recorded.map(({ client, input, asked, answer }) => ({
    client: names.get(client) ?? client,
    input,
    asked: asked - start,
    ...(answer && { answer: { ...answer, at: answer.at - start } }),
  }));
  return {
    ...judge(history, faults, sessions.store, cluster.firstFailure, hasRecovered),
    seconds: Math.min(seconds, Math.ceil((machineTime() - start) / 1000)),
    faults: faults.map((fault) => ({ ...fault, from: fault.from - start, to: fault.to - start })),
    history,
  };
}

/** Every written value is unique, so that a lost or doubled write shows in a later read. */
class Workload {
  private count = 0;
  /** What each key was last seen or meant to contain, so that some `cas` operations succeed. */
  readonly guesses = new Map<string, string>();

  next(): Input {
    const key = `k${Math.floor(++this.count / OPERATIONS_PER_KEY) + pick([0, 1, 2])}`;
    const old = this.guesses.get(key) ?? '';
    const value = `${this.count.toString(36)};`;
    const kind = pick(['get', 'get', 'get', 'get', 'append', 'append', 'append', 'put', 'cas'] as const);
    this.guesses.set(key, kind === 'get' ? old : kind === 'append' ? old + value : value);
    return kind === 'get' ? { kind, key } : kind === 'cas' ? { kind, key, from: old, to: value } : { kind, key, value };
  }

  /** An operation without an end is concurrent with all later ones, and many on one key make checking exponential. */
  retireKeySooner(): void {
    this.count += OPERATIONS_PER_KEY / 2;
  }

  keys(): string[] {
    return [...this.guesses.keys()];
  }
}

async function runClient(sessions: Sessions, workload: Workload, isOver: () => boolean): Promise<void> {
  const session = sessions.take();
  while (!isOver()) {
    // Only a client that roams can find a deposed leader that still answers.
    if (Math.random() < 0.1) session.server = pick(sessions.links.ids);
    const input = workload.next();
    const outcome = await session.execute(input);
    if (outcome === undefined) workload.retireKeySooner();
    if (typeof outcome === 'string') workload.guesses.set(input.key, outcome);
    await sleep(THINK_MS * Math.random());
  }
  sessions.giveBack(session);
}

/** A write that was lost long ago shows only now. Resolves to false if the cluster stops answering. */
async function readAll(sessions: Sessions, keys: readonly string[], isCut: () => boolean): Promise<boolean> {
  const session = sessions.take();
  const reads = ['end', ...keys].map((key): Input => ({ kind: 'get', key }));
  for (const input of [{ kind: 'put', key: 'end', value: 'end' } as const, ...reads]) {
    const deadline = machineTime() + RECOVERY_MS;
    while (!isCut() && (await session.execute(input)) === undefined) if (machineTime() > deadline) return false;
  }
  return true;
}

const blank: Counterexample = {
  property: null,
  rule: null,
  source: null,
  because: '',
  where: null,
  cause: null,
  lecture: null,
  seed: null,
  shrunk: null,
  facts: [],
  nodes: [],
  events: [],
  transcript: null,
};

const circumstances: { readonly [fault: string]: readonly Circumstance[] } = {
  kill: ['crash', 'restart', 'loss'],
  poweroff: ['crash', 'restart', 'loss'],
  pause: ['pause'],
  partition: ['partition', 'loss'],
};

/** A safety violation comes first, since it may have caused the rest. */
function judge(
  history: History<Input>,
  faults: readonly FaultSpan[],
  { rule: { id, rule, source, cause: causes, lecture } }: Pick<KeyValueStore, 'rule'>,
  failure: (Failure & { readonly node: NodeId }) | undefined,
  hasRecovered: boolean,
): Pick<NemesisRun, 'verdict' | 'counterexample'> {
  const model = keyValue();
  const result = checkLinearizable(history, model, { stepsMax: 10_000_000 + 1000 * history.length });
  if (result.kind === 'illegal') {
    const facts = [result.first, result.second].map((place, n) => {
      const { client, input, asked, answer } = history[place] as Operation<Input>; // an index into this history
      const text = `${client} ${answer ? 'completes' : 'starts'} ${model.describe(input, answer?.output)}`;
      return { ref: n, event: n, atMicros: 1000 * Math.round(answer?.at ?? asked), text };
    });
    const cause = likelyCause(causes, result.because, new Set(faults.flatMap(({ kind }) => circumstances[kind] ?? [])));
    const about = { property: id, rule, source, cause, lecture: lecture ?? null, because: result.because };
    // The two types differ only in `readonly`.
    const drawing = drawingOf(history, model, result) as NonNullable<Counterexample['drawing']>;
    return { verdict: 'violated', counterexample: { ...blank, ...about, facts, drawing } };
  }
  if (failure !== undefined) {
    const { node, problem, engineNote } = failure;
    // Such as a full disk, which is not the program's fault.
    if (typeof problem === 'string')
      return { verdict: 'not-established', counterexample: { ...blank, because: `${node} ${problem}` } };
    const because = engineNote === undefined ? problem.text : `${problem.text} (${engineNote})`;
    const verdict = problem.kind === 'todo' ? 'todo' : 'threw';
    return { verdict, counterexample: { ...blank, because, where: problem.at ?? null } };
  }
  if (!hasRecovered) {
    const about = {
      property: 'recovers',
      rule: 'Once all faults have been repaired, the cluster answers its clients again.',
      because: `After the last fault was repaired, an operation got no answer for ${RECOVERY_MS / 1000} s.`,
      cause: 'No server can win an election, or the leader never repairs a follower. Or this machine is overloaded.',
    };
    return { verdict: 'violated', counterexample: { ...blank, ...about } };
  }
  if (result.kind === 'ok') return { verdict: 'passed', counterexample: null };
  return { verdict: 'not-established', counterexample: { ...blank, because: result.because } };
}
