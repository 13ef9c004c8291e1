/** The rules of part A. They look only at the user's functions, the output files and the coordinator's `finished`. */
import {
  causeOf,
  type Evidence,
  entry,
  type Fold,
  firstOf,
  type NodeId,
  Overdue,
  optionsAt,
  type Ref,
  type Rule,
  showName,
  showValue,
  typed,
  Violation,
  violationKind,
} from '#course';
import type { Pair, Task } from '../../messages.ts';
import * as why from '../causes/mapreduce.ts';
import type { JobTypes } from '../protocol.ts';
import { mapSplit, wordsOf } from '../worlds/jobs.ts';
import { applyChange, type Files, isChange, pairsIn } from './files.ts';

const { property } = typed<JobTypes>();

const shuffle = { source: 'MapReduce §3.1', lecture: 'mapreduce' };
const failures = { source: 'MapReduce §3.3', lecture: 'tasks-that-run-twice' };
const guarantee = { class: 'safety', isGuarantee: true } as const;

interface Output {
  readonly options: JobTypes['options'];
  readonly files: Files;
  /** The finished executions, by task: the numbers of the maps, and the output of the reduces with their calls. */
  readonly mapped: { [index: number]: number[] };
  readonly reduced: { [index: number]: { readonly records: string; readonly call: Ref }[] };
  /** By worker: its last call of `reduce`. */
  readonly reduceCalls: { [worker: NodeId]: Ref };
  /** The send of the message that was delivered last. When a file changes, that is the call that changes it. */
  lastDelivered: Ref;
  published: number;
}

const canonical = (records: readonly unknown[]): string =>
  records
    .map((it) => JSON.stringify(it))
    .sort()
    .join();

/** `index`: the reduce task that the name belongs to, or −1. `records`: undefined if the file has been removed. */
interface OutputFile {
  readonly name: string;
  readonly index: number;
  readonly records: Pair[] | undefined;
}

/** The execution of its reduce task whose whole output the file holds. */
function executionOf({ reduced }: Output, { index, records }: OutputFile) {
  const held = records && canonical(records);
  return reduced[index]?.findLast((it) => it.records === held);
}

/** The file system only obeys, so the worker's call is what should not have happened. */
const ofLastCall = ({ lastDelivered }: Output, change: Ref): Evidence => ({
  facts: [change],
  subject: { kind: 'send', in: lastDelivered },
});

/** A fold that calls `judge` with every state of every file in the output directory. */
const eachOutputFile = (
  judge: (state: Output, file: OutputFile, change: Ref) => Violation | undefined,
): Fold<Output, JobTypes> => ({
  initial(context) {
    const options = optionsAt(context, 'gfs');
    const reduceCalls = Object.fromEntries(options.workers.map((worker) => [worker, 0]));
    return { options, files: [], mapped: {}, reduced: {}, reduceCalls, lastDelivered: 0, published: 0 };
  },
  on: {
    request(state, { node, request }) {
      if (request.type === 'mapped') entry(state.mapped, request.index, []).push(request.execution);
      else
        entry(state.reduced, request.index, []).push({
          records: canonical(request.records),
          call: state.reduceCalls[node] ?? 0,
        });
      return state;
    },
    deliver(state, { sent }) {
      state.lastDelivered = sent;
      return state;
    },
    output(state, { node, value, ref }) {
      if (value.type === 'reduce') state.reduceCalls[node] = ref;
      if (!isChange(value)) return state;
      applyChange(state.files, value);
      const { output, reduces } = state.options;
      for (const name of value.type === 'renamed' ? [value.file, value.to] : [value.file]) {
        if (!name.startsWith(`${output}/`)) continue;
        const index = Array.from({ length: reduces }, (_, it) => `${output}/${it}`).indexOf(name);
        const file = state.files.find((it) => it.name === name);
        const violation = judge(state, { name, index, records: file && pairsIn(file.records) }, ref);
        if (violation !== undefined) return violation;
        if (index >= 0) state.published = 1;
      }
      return state;
    },
  },
});

const someOutput = { goal: 'an output file is committed', exercised: ({ published }: Output) => published > 0 };

const removesOutput = violationKind(({ file }: { file: string }) => `${showName(file)} was visible, and is now gone.`);

const commitsOtherRecords = violationKind(({ file, index, keys }: { file: string; index: number; keys: string[] }) => {
  const twice = keys.find((key, i) => keys.indexOf(key) < i);
  const what = twice === undefined ? `the keys ${showValue(keys)}` : `the key ${showValue(twice)} twice`;
  return `${showName(file)} holds ${what}, which is not what any execution of reduce task ${index} produced.`;
});

export const outputAtomic = property<Output>({
  id: 'output-atomic',
  ...guarantee,
  ...failures,
  kind: 'always',
  rule: 'From the moment it appears, an output file holds the whole output of one execution of its reduce task.',
  cause: [causeOf(removesOutput, why.removedFile), causeOf(commitsOtherRecords, why.partialFile)],
  ...someOutput,
  ...eachOutputFile((state, file, change) => {
    const { name, index, records } = file;
    if (index < 0) return undefined; // `only-output-files` reports that
    if (records === undefined) return new Violation(ofLastCall(state, change), removesOutput({ file: name }));
    if (executionOf(state, file) !== undefined) return undefined;
    const keys = records.map(([key]) => key);
    return new Violation(ofLastCall(state, change), commitsOtherRecords({ file: name, index, keys }));
  }),
});

/** For each record with this key: its values, sorted. */
type Values = readonly (readonly string[])[];

interface Difference {
  readonly key: string;
  readonly found: Values;
  readonly expected: Values;
}

const showValues = (values: Values): string => values.map((it) => `[${it.join(' ')}]`).join(' and ') || 'nothing';

/** The first key whose values differ. The order of a key's values does not matter. */
function difference(found: readonly Pair[], expected: readonly Pair[]): Difference | undefined {
  const valuesOf = (pairs: readonly Pair[], key: string): Values =>
    pairs.filter(([it]) => it === key).map(([, value]) => wordsOf(value).sort());
  return firstOf([...found, ...expected], ([key]) => {
    const both = { key, found: valuesOf(found, key), expected: valuesOf(expected, key) };
    return showValues(both.found) === showValues(both.expected) ? undefined : both;
  });
}

function sequential(pairs: readonly Pair[], counts: boolean): Pair[] {
  const groups = new Map<string, string[]>();
  for (const [key, value] of pairs) groups.set(key, [...(groups.get(key) ?? []), value]);
  return [...groups].map(([key, values]) => [key, counts ? `${values.length}` : values.join(' ')]);
}

const commitsWrongResult = violationKind(
  ({ file, key, found, expected }: Difference & { readonly file: string }) =>
    `${showName(file)} has ${showValues(found)} for the key ${showValue(key)} instead of ${showValues(expected)}.`,
);

export const resultCorrect = property<Output>({
  id: 'result-correct',
  ...guarantee,
  ...failures,
  kind: 'always',
  rule: 'Each output file has the contents that a sequential run of the job could have given it.',
  cause: [causeOf(commitsWrongResult, why.wrongInput)],
  ...someOutput,
  ...eachOutputFile((state, file, change) => {
    const { name, index, records = [] } = file;
    const execution = executionOf(state, file);
    if (execution === undefined) return undefined; // `output-atomic` reports that
    const { job, reduces } = state.options;
    const pairs = job.splits.flatMap((_, map) => {
      const partOf = (execution: number) => mapSplit(job, map, execution, reduces)[index] ?? [];
      if (job.kind !== 'scatter') return partOf(0);
      const found = records.flatMap(([key, values]) => wordsOf(values).map((value) => [key, value] as const));
      const own = canonical(found.filter(([, value]) => value.startsWith(`d${map}:`)));
      const executions = state.mapped[map] ?? [];
      return partOf(executions.find((it) => canonical(partOf(it)) === own) ?? executions[0] ?? 0);
    });
    const wrong = difference(records, sequential(pairs, job.kind === 'word-count'));
    if (wrong === undefined) return undefined;
    // The file has what `reduce` returned, so the input of that call was wrong.
    const subject = { kind: 'output', in: execution.call, path: ['groups'] } as const;
    return new Violation(
      { facts: [change], subject, effects: [state.lastDelivered] },
      commitsWrongResult({ file: name, ...wrong }),
    );
  }),
});

const commitsUnsorted = violationKind(
  ({ file, first, second }: { file: string; first: string; second: string }) =>
    `In ${showName(file)}, ${showValue(first)} comes before ${showValue(second)}.`,
);

export const keysSorted = property<Output>({
  id: 'keys-sorted',
  class: 'convention',
  source: 'MapReduce §4.2',
  lecture: 'mapreduce',
  kind: 'always',
  rule: 'The keys of an output file are in increasing order.',
  cause: [causeOf(commitsUnsorted, why.unsortedGroups)],
  ...someOutput,
  ...eachOutputFile((state, file, change) => {
    const keys = file.records?.map(([key]) => key) ?? [];
    const index = keys.findIndex((key, i) => key < (keys[i - 1] ?? key));
    const execution = index < 0 ? undefined : executionOf(state, file);
    if (execution === undefined) return undefined;
    const [first = '', second = ''] = keys.slice(index - 1);
    return new Violation(
      { ...ofLastCall(state, change), effects: [execution.call] },
      commitsUnsorted({ file: file.name, first, second }),
    );
  }),
});

const addsOtherFile = violationKind(
  ({ file }: { file: string }) =>
    `${showName(file)} is in the output directory, but is not the output of any reduce task.`,
);

export const onlyOutputFiles = property<Output>({
  id: 'only-output-files',
  class: 'convention',
  ...failures,
  kind: 'always',
  rule: 'The output directory contains nothing but the output files.',
  cause: 'Only the file of each reduce task belongs there, named after its index. Keep any other file elsewhere.',
  ...someOutput,
  ...eachOutputFile((state, { name, index }, change) =>
    index < 0 ? new Violation(ofLastCall(state, change), addsOtherFile({ file: name })) : undefined,
  ),
});

const finishesEarly = violationKind(
  ({ node, file }: { node: NodeId; file: string }) => `${node} reports the end of the job, but ${file} does not exist.`,
);

export const finishedLast = property<{ missing: string[]; isFinished: boolean }>({
  id: 'finished-last',
  ...guarantee,
  ...shuffle,
  kind: 'always',
  rule: 'The coordinator reports that the job has finished only when every output file exists.',
  cause: [causeOf(finishesEarly, why.earlyEnd)],
  goal: 'the job finishes',
  exercised: ({ isFinished }) => isFinished,
  initial(context) {
    const { output, reduces } = optionsAt(context, 'gfs');
    return { missing: Array.from({ length: reduces }, (_, index) => `${output}/${index}`), isFinished: false };
  },
  on: {
    output(state, { node, value, ref }) {
      if (isChange(value)) state.missing = state.missing.filter((it) => it !== ('to' in value ? value.to : value.file));
      if (value.type !== 'finished') return state;
      state.isFinished = true;
      const [file] = state.missing;
      if (file === undefined) return state;
      return new Violation({ facts: [ref], subject: { kind: 'output' } }, finishesEarly({ node, file }));
    },
  },
});

interface Progress {
  readonly coordinator: NodeId;
  /** The last output that does not just start a task again. A report shows the run from there. */
  last: Ref | null;
  readonly started: { [task: string]: Ref };
  isFinished: boolean;
}

export const jobFinishes = property<Progress>({
  id: 'job-finishes',
  class: 'liveness',
  ...failures,
  kind: 'eventually',
  rule: 'The job finishes, as long as one worker survives.',
  cause: [why.stalledJob],
  initial: (context) => ({
    coordinator: optionsAt(context, 'gfs').coordinator,
    last: null,
    started: {},
    isFinished: false,
  }),
  on: {
    output(state, { value, ref }) {
      const isRepeated = 'index' in value && entry(state.started, `${value.type} ${value.index}`, ref) !== ref;
      if (!isRepeated) state.last = ref;
      state.isFinished ||= value.type === 'finished';
      return state;
    },
  },
  missing({ coordinator, isFinished, last }) {
    if (isFinished) return undefined;
    const because = 'The coordinator never reported the end of the job.';
    const absent = { kind: 'output', pattern: { type: 'finished' } } as const;
    return new Overdue({ nodes: [coordinator], must: 'finish the job', absent, since: last ?? 'start' }, because);
  },
});

const startsAgain = violationKind(
  ({ node, task }: { node: NodeId; task: Task }) =>
    `${node} starts ${task.phase} task ${task.index}, which has been started before.`,
);

export const noWastedWork = property<{ [task: string]: Ref }>({
  id: 'no-wasted-work',
  class: 'cost',
  ...shuffle,
  kind: 'atMost',
  rule: 'Without faults and without backup tasks, each task runs once.',
  cause: [causeOf(startsAgain, why.repeatedTask)],
  goal: 'a reduce task runs',
  exercised: (started) => 'reduce task 0' in started,
  initial: () => ({}),
  on: {
    output(started, { node, value, ref }) {
      if (value.type !== 'map' && value.type !== 'reduce') return started;
      const first = entry(started, `${value.type} task ${value.index}`, ref);
      if (first === ref) return started;
      const task = { phase: value.type, index: value.index };
      return new Violation({ facts: [first, ref], subject: { kind: 'output' } }, startsAgain({ node, task }));
    },
  },
});

export const tasksInParallel: Rule = {
  id: 'tasks-in-parallel',
  class: 'result',
  ...shuffle,
  rule: 'Without faults, all workers are kept busy.',
  cause: [why.stalledJob],
};

/** For a script that waits for the end of the job. */
export const finishesLate = violationKind(
  ({ periods }: { periods: number }) => `The job did not finish within ${periods} periods.`,
);

export const backupsHelp: Rule = {
  id: 'backups-help',
  class: 'result',
  source: 'MapReduce §3.6, §5.4',
  lecture: 'tasks-that-run-twice',
  rule: 'With backup tasks, a slow worker does not hold up the job.',
  cause: [
    causeOf(finishesLate, why.stalledJob),
    causeOf(finishesLate, why.noBackup),
    // The comparison with and without backups has no run to examine.
    'When no task is waiting, an idle worker should get a copy of a running one, in both phases, and whichever ' +
      'finishes first should count.',
  ],
};

export const jobSafety = [outputAtomic, resultCorrect, finishedLast];
