/** Runs a workload and the nemesis against a real cluster, and then judges the history. */
import type { NodeId } from '#contract';
import { type Circumstance, likelyCause } from '../../engine/checkers/likely-cause.ts';
import type { Rule } from '../../engine/checkers/property.ts';
import type { Drawing } from '../../engine/trace/violation.ts';
import type { Described } from '../../engine/trace/violation-data.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import type { FaultSpan } from '../../views/reports/timeline.ts';
import type { Cluster } from '../cluster.ts';
import { machineTime } from '../gateway/sessions.ts';
import type { Failure } from '../node-process.ts';
import type { NemesisReport } from './report.ts';

/** What a checker says about a history. */
export type Finding =
  | { readonly kind: 'ok' }
  | { readonly kind: 'not-established'; readonly because: string }
  | {
      readonly kind: 'violated';
      readonly description: Described;
      readonly facts: readonly { readonly at: number; readonly text: string }[];
      readonly drawing: Drawing | undefined;
    };

/** What a cluster failed to do after the last fault, and the usual cause. */
export interface Stall {
  readonly because: string;
  readonly cause: string;
}

/** The part of a run that depends on the kind of store. Each method is called once, in this order. */
export interface Workload extends Pick<NemesisReport, 'guarantee'> {
  readonly rule: Rule;
  /** Runs clients and faults until `isOver`. */
  run(faults: FaultSpan[], isOver: () => boolean): Promise<void>;
  /** Checks that the store still works, and reads every key. */
  recover(isAborted: () => boolean): Promise<Stall | undefined>;
  /** `start` is from `machineTime()`. Times in the result are ms since then. */
  check(start: number): Promise<Pick<NemesisReport, 'history' | 'aborted'> & { readonly finding: Finding }>;
}

export type NemesisRun = Omit<NemesisReport, 'lab' | 'program' | 'servers'>;

/** The cluster must have just started, with no data. The run ends early if a node fails or `signal` is aborted. */
export async function runNemesis(
  cluster: Cluster,
  workload: Workload,
  seconds: number,
  signal: AbortSignal,
): Promise<NemesisRun> {
  const faults: FaultSpan[] = [];
  const start = machineTime();
  const isAborted = () => signal.aborted || cluster.firstFailure !== undefined;
  const isOver = () => isAborted() || machineTime() > start + 1000 * seconds;
  await workload.run(faults, isOver);
  const stall = await workload.recover(isAborted);
  const { finding, ...recorded } = await workload.check(start);
  return {
    ...judge(finding, faults, workload.rule, cluster.firstFailure, stall),
    ...recorded,
    guarantee: workload.guarantee,
    seconds: Math.min(seconds, Math.ceil((machineTime() - start) / 1000)),
    faults: faults.map((fault) => ({ ...fault, from: fault.from - start, to: fault.to - start })),
  };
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
  move: ['request move'],
};

/** A safety violation comes first, since it may have caused the rest. */
function judge(
  result: Finding,
  faults: readonly FaultSpan[],
  { id, rule, source, cause: causes, lecture }: Rule,
  failure: (Failure & { readonly node: NodeId }) | undefined,
  stall: Stall | undefined,
): Pick<NemesisRun, 'verdict' | 'counterexample'> {
  if (result.kind === 'violated') {
    const facts = result.facts.map(({ at, text }, n) => ({ ref: n, event: n, atMicros: 1000 * Math.round(at), text }));
    const { kind, sentence } = result.description;
    const cause = likelyCause(causes, kind, new Set(faults.flatMap((fault) => circumstances[fault.kind] ?? [])));
    const about = { property: id, rule, source, cause, lecture: lecture ?? null, because: sentence };
    // The two types differ only in `readonly`.
    const drawing = result.drawing as Counterexample['drawing'];
    return { verdict: 'violated', counterexample: { ...blank, ...about, facts, ...(drawing && { drawing }) } };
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
  if (stall !== undefined) {
    const about = {
      property: 'recovers',
      rule: 'Once all faults have been repaired, the cluster answers its clients again.',
      ...stall,
    };
    return { verdict: 'violated', counterexample: { ...blank, ...about } };
  }
  if (result.kind === 'ok') return { verdict: 'passed', counterexample: null };
  return { verdict: 'not-established', counterexample: { ...blank, because: result.because } };
}
