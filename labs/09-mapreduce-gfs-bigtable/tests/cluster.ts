/** How `lockstep cluster` runs this lab as real processes. */
import { allow, type BatchJob, type Deployment, type OptionRanges, times } from '#course';
import type { CoordinatorOutput, FileChange, WorkerOutput } from '../messages.ts';
import { type Job, partA, partB } from './protocol.ts';
import { applyChange, type Files, isChange, pairsIn } from './rules/files.ts';
import { promises } from './worlds/domain.ts';
import { gfsNodes, gfsOptions } from './worlds/gfs.ts';
import { execute, wordsOf } from './worlds/jobs.ts';
import { jobNodes, jobOptions } from './worlds/mapreduce.ts';

const MAPS = 12;
const REDUCES = 4;

/** Splits end at the ends of lines, so that no word is cut in two. */
function splitsOf(texts: readonly string[]): string[] {
  const lines = texts.flatMap((text) => text.split('\n'));
  const size = Math.ceil(lines.length / MAPS);
  return times(MAPS, (i) => lines.slice(i * size, (i + 1) * size).join('\n'));
}

const wordCount: BatchJob<WorkerOutput | CoordinatorOutput | FileChange> = {
  what: 'words',
  input: ['README.md', 'spec.md'],
  taskOf: (output) => ('index' in output ? { phase: output.type, index: output.index } : undefined),
  work: (texts, output, execution) =>
    execute({ kind: 'word-count', splits: splitsOf(texts) }, REDUCES, output as WorkerOutput, execution),
  resultOf(outputs) {
    if (!outputs.some(({ type }) => type === 'finished')) return undefined;
    const files: Files = [];
    for (const output of outputs) if (isChange(output)) applyChange(files, output);
    return files.flatMap(({ name, records }) => (name.startsWith('out/') ? pairsIn(records) : []));
  },
  sequential(texts) {
    const counts = new Map<string, number>();
    for (const word of texts.flatMap(wordsOf)) counts.set(word, (counts.get(word) ?? 0) + 1);
    return [...counts].map(([word, count]) => [word, `${count}`]);
  },
};

/** The nodes learn only how many splits there are. */
const job: Job = { kind: 'word-count', splits: times(MAPS, () => '') };

const ranges: OptionRanges = {
  period: allow.between(promises.period),
  timeout: allow.times('period', promises.timeout),
  lease: allow.times('period', promises.lease),
  drift: allow.between(promises.drift),
  blockSize: allow.between({ ...promises.blockSize, to: 10_000 }), // real inputs are larger
  backups: allow.oneOf(true, false),
};

export const deployments: Deployment[] = [
  {
    parts: 'A',
    protocol: partA.protocol,
    nodes: (count) => jobNodes(job, jobOptions(job, count, { reduces: REDUCES, blockSize: 1000, backups: true })),
    options: ranges,
    batch: wordCount,
  },
  {
    parts: 'B',
    protocol: partB.protocol,
    nodes: (count) => gfsNodes(gfsOptions(Math.max(count, 2), 2)),
    options: ranges,
    example: 'c1 append data=hello',
  },
];
