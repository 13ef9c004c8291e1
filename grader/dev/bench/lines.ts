/** How often the line of a lesson's common mistake is among those that a report shows. */
import { diffIndices } from 'node-diff3';
import type { SourceLine } from '../../engine/trace/provenance.ts';
import { partOfStep } from '../../grading/course/lesson-steps.ts';
import { gradeLocally } from '../../grading/judge/workers/grade-locally.ts';
import { labFolders } from '../../grading/loader/labs.ts';
import { loadMistakes, type Mistake } from '../../grading/loader/load-variants.ts';
import type { Program } from '../../grading/loader/program.ts';
import { readProgram } from '../../grading/loader/read-program.ts';
import { editsSince } from '../../views/reports/edits.ts';
import { whereToLook } from '../../views/reports/where-to-look.ts';
import type { Benchmark, Say } from './timing.ts';

/** The places of the faulty line in the list, from 1, with the previous step as the history and without any. */
interface Ranks {
  readonly withHistory: number;
  readonly without: number;
}

export const lines: Benchmark = {
  what: "how often a common mistake's line is among the first 3, and all 8, that its report shows",
  async run(say) {
    const all: Ranks[] = [];
    for (const lab of labFolders()) {
      const ranks: Ranks[] = [];
      for (const mistake of loadMistakes(lab)) ranks.push(await ranksOf(lab, mistake));
      summarise(`lab ${lab.slice(0, 2)}`, ranks, say);
      all.push(...ranks);
    }
    summarise('in total', all, say);
  },
};

async function ranksOf(lab: string, { id, step }: Mistake): Promise<Ranks> {
  const program = readProgram(lab, { kind: 'mistake', id });
  const outcome = await gradeLocally({ lab, program, onlySteps: true, tests: [], quick: true, part: partOfStep(step) });
  const run = outcome.kind === 'graded' ? outcome.report.nextSteps?.[0]?.failure.counterexample : undefined;
  const faulty = faultyLines(program, readProgram(lab, { kind: 'after-step', id: step }));
  const before = Object.fromEntries(readProgram(lab, { kind: 'before-step', id: step }).files);
  const rankWith = (baselines: { files: typeof before }[]) => {
    const files = Object.fromEntries(program.files);
    const shown = run ? whereToLook(run, { files, since: editsSince(baselines, files) }).lines : [];
    const place = shown.findIndex((it) => faulty.some(({ file, line }) => it.file === file && it.line === line));
    return place < 0 ? Number.POSITIVE_INFINITY : place + 1;
  };
  return { withHistory: rankWith([{ files: before }]), without: rankWith([]) };
}

/** The lines that differ from the correct program. A missing statement has none, so the code on either side counts. */
function faultyLines(wrong: Program, correct: Program): SourceLine[] {
  return [...wrong.files].flatMap(([file, text]) => {
    const lines = text.split('\n');
    const isCode = (place: number) => /\w/.test(lines[place]?.replace(/^\s*(\/\/|\/?\*).*/, '') ?? '');
    const places = lines.map((_, place) => place).filter(isCode);
    return diffIndices(correct.files.get(file)?.split('\n') ?? [], lines)
      .flatMap(({ buffer2: [start, length] }) => {
        const changed = places.filter((it) => start <= it && it < start + length);
        return changed.length > 0 ? changed : [places.findLast((it) => it < start), places.find((it) => it >= start)];
      })
      .flatMap((place) => (place === undefined ? [] : { file, line: place + 1 }));
  });
}

function summarise(label: string, all: readonly Ranks[], say: Say): void {
  const share = (key: keyof Ranks, most: number) =>
    `${Math.round((100 * all.filter((it) => it[key] <= most).length) / all.length)} %`;
  const both = (key: keyof Ranks) => `${share(key, 3)} and ${share(key, 8)}`;
  say(`${label}, ${all.length} mistakes: ${both('withHistory')}; without history ${both('without')}`);
}
