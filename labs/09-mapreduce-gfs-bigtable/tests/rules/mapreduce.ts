/** The rules of part A. They look only at the user's functions, the output files and the coordinator's `finished`. */
import {
  entry,
  type NodeId,
  Overdue,
  optionsAt,
  type Ref,
  type Rule,
  showName,
  showValue,
  typed,
  Violation,
} from '#course';
import type { Pair } from '../../messages.ts';
import * as why from '../causes/mapreduce.ts';
import type { JobTypes } from '../protocol.ts';
import { mapSplit, wordsOf } from '../worlds/jobs.ts';
import { applyChange, type Files, isChange, pairsIn } from './files.ts';

const { cause, property } = typed<JobTypes>();

const shuffle = { source: 'MapReduce §3.1', lecture: 'mapreduce' };
const failures = { source: 'MapReduce §3.3', lecture: 'tasks-that-run-twice' };
const guarantee = { class: 'safety', isGuarantee: true } as const;

interface Run {
  readonly options: JobTypes['options'];
  readonly files: Files;
  /** The finished executions, by task: the numbers of the maps, and the output of the reduces. */
  readonly mapped: { [index: number]: number[] };
  readonly reduced: { [index: number]: string[] };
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

const isWhole = ({ reduced }: Run, { index, records }: OutputFile): boolean =>
  records !== undefined && reduced[index]?.includes(canonical(records)) === true;

/** A rule about every state of every file in the output directory. `judge` returns what is wrong. */
const aboutOutput = (rule: Rule, judge: (run: Run, file: OutputFile) => string | undefined) =>
  property<Run>({
    ...rule,
    kind: 'always',
    goal: 'an output file is committed',
    exercised: ({ published }) => published > 0,
    initial: (context) => ({ options: optionsAt(context, 'gfs'), files: [], mapped: {}, reduced: {}, published: 0 }),
    on: {
      request(run, { request }) {
        if (request.type === 'mapped') entry(run.mapped, request.index, []).push(request.execution);
        else entry(run.reduced, request.index, []).push(canonical(request.records));
        return run;
      },
      output(run, { value, ref }) {
        if (!isChange(value)) return run;
        applyChange(run.files, value);
        const { output, reduces } = run.options;
        for (const name of value.type === 'renamed' ? [value.file, value.to] : [value.file]) {
          if (!name.startsWith(`${output}/`)) continue;
          const index = Array.from({ length: reduces }, (_, it) => `${output}/${it}`).indexOf(name);
          const file = run.files.find((it) => it.name === name);
          const wrong = judge(run, { name, index, records: file && pairsIn(file.records) });
          if (wrong !== undefined) return new Violation({ facts: [ref] }, wrong);
          if (index >= 0) run.published = 1;
        }
        return run;
      },
    },
  });

export const outputAtomic = aboutOutput(
  {
    id: 'output-atomic',
    ...guarantee,
    ...failures,
    rule: 'From the moment it appears, an output file holds the whole output of one execution of its reduce task.',
    cause: [cause({ text: why.partialFile })],
  },
  (run, file) => {
    const { name, index, records } = file;
    if (index < 0) return undefined; // `only-output-files` reports that
    if (records === undefined) return `${showName(name)} was visible, and is now gone.`;
    if (isWhole(run, file)) return undefined;
    const keys = records.map(([key]) => key);
    const twice = keys.find((key, place) => keys.indexOf(key) < place);
    const what = twice === undefined ? `the keys ${showValue(keys)}` : `the key ${showValue(twice)} twice`;
    return `${showName(name)} holds ${what}, which is not what any execution of reduce task ${index} produced.`;
  },
);

/** The first key whose values differ. The order of a key's values does not matter. */
function difference(found: readonly Pair[], expected: readonly Pair[]): string | undefined {
  const show = (pairs: readonly Pair[], key: string) =>
    pairs.flatMap(([it, value]) => (it === key ? `[${wordsOf(value).sort().join(' ')}]` : [])).join(' and ');
  const key = [...found, ...expected].find(([it]) => show(found, it) !== show(expected, it))?.[0];
  if (key === undefined) return undefined;
  const has = show(found, key) || 'nothing';
  const wanted = show(expected, key) || 'nothing';
  return `${has} for the key ${showValue(key)} instead of ${wanted}`;
}

function sequential(pairs: readonly Pair[], counts: boolean): Pair[] {
  const groups = new Map<string, string[]>();
  for (const [key, value] of pairs) groups.set(key, [...(groups.get(key) ?? []), value]);
  return [...groups].map(([key, values]) => [key, counts ? `${values.length}` : values.join(' ')]);
}

export const resultCorrect = aboutOutput(
  {
    id: 'result-correct',
    ...guarantee,
    ...failures,
    rule: 'Each output file has the contents that a sequential run of the job could have given it.',
    cause: [cause({ text: why.wrongInput })],
  },
  (run, file) => {
    const { name, index, records = [] } = file;
    if (!isWhole(run, file)) return undefined; // `output-atomic` reports that
    const { job, reduces } = run.options;
    const pairs = job.splits.flatMap((_, map) => {
      const partOf = (execution: number) => mapSplit(job, map, execution, reduces)[index] ?? [];
      if (job.kind !== 'scatter') return partOf(0);
      const found = records.flatMap(([key, values]) => wordsOf(values).map((value) => [key, value] as const));
      const own = canonical(found.filter(([, value]) => value.startsWith(`d${map}:`)));
      const executions = run.mapped[map] ?? [];
      return partOf(executions.find((it) => canonical(partOf(it)) === own) ?? executions[0] ?? 0);
    });
    const wrong = difference(records, sequential(pairs, job.kind === 'word-count'));
    return wrong && `${showName(name)} has ${wrong}.`;
  },
);

export const keysSorted = aboutOutput(
  {
    id: 'keys-sorted',
    class: 'convention',
    source: 'MapReduce §4.2',
    lecture: 'mapreduce',
    rule: 'The keys of an output file are in increasing order.',
    cause: [cause({ text: why.unsortedGroups })],
  },
  (run, file) => {
    const keys = file.records?.map(([key]) => key) ?? [];
    const place = keys.findIndex((key, i) => key < (keys[i - 1] ?? key));
    if (place < 0 || !isWhole(run, file)) return undefined;
    return (
      `In ${showName(file.name)}, ` +
      `${showValue(keys[place - 1] ?? '')} comes before ${showValue(keys[place] ?? '')}.`
    );
  },
);

export const onlyOutputFiles = aboutOutput(
  {
    id: 'only-output-files',
    class: 'convention',
    ...failures,
    rule: 'The output directory contains nothing but the output files.',
    cause: 'Only the file of each reduce task belongs there, named after its index. Keep any other file elsewhere.',
  },
  (_, { name, index }) =>
    index < 0 ? `${showName(name)} is in the output directory, but is not the output of any reduce task.` : undefined,
);

export const finishedLast = property<{ missing: string[]; isFinished: boolean }>({
  id: 'finished-last',
  ...guarantee,
  ...shuffle,
  kind: 'always',
  rule: 'The coordinator reports that the job has finished only when every output file exists.',
  cause: [cause({ text: why.earlyEnd })],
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
      return file
        ? new Violation({ facts: [ref] }, `${node} reports the end of the job, but ${file} does not exist.`)
        : state;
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
  cause: [cause({ text: why.stalledJob })],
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
    return new Overdue({ nodes: [coordinator], must: 'finish the job', since: last ?? 'start' }, because);
  },
});

export const noWastedWork = property<{ [task: string]: Ref }>({
  id: 'no-wasted-work',
  class: 'cost',
  ...shuffle,
  kind: 'atMost',
  rule: 'Without faults and without backup tasks, each task runs once.',
  cause: [cause({ text: why.repeatedTask })],
  goal: 'a reduce task runs',
  exercised: (started) => 'reduce task 0' in started,
  initial: () => ({}),
  on: {
    output(started, { node, value, ref }) {
      if (value.type !== 'map' && value.type !== 'reduce') return started;
      const task = `${value.type} task ${value.index}`;
      const first = entry(started, task, ref);
      return first === ref
        ? started
        : new Violation({ facts: [first, ref] }, `${node} starts ${task}, which has been started before.`);
    },
  },
});

export const tasksInParallel: Rule = {
  id: 'tasks-in-parallel',
  class: 'result',
  ...shuffle,
  rule: 'Without faults, all workers are kept busy.',
  cause: [cause({ text: why.stalledJob })],
};

export const backupsHelp: Rule = {
  id: 'backups-help',
  class: 'result',
  source: 'MapReduce §3.6, §5.4',
  lecture: 'tasks-that-run-twice',
  rule: 'With backup tasks, a slow worker does not hold up the job.',
  cause: [
    cause({ saying: ['did not finish'], text: (run) => why.stalledJob(run) ?? why.noBackup(run) }),
    // The comparison with and without backups has no run to examine.
    'When no task is waiting, an idle worker should get a copy of a running one, in both phases, and whichever ' +
      'finishes first should count.',
  ],
};

export const jobSafety = [outputAtomic, resultCorrect, finishedLast];
