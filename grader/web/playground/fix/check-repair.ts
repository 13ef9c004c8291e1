/** Proves that a challenge can be fixed, and only by a real fix. */
import { CourseError } from '../../../grading/course/errors.ts';
import type { SearchedChallenge } from '../challenge/search.ts';
import type { PlaygroundLab } from '../lab.ts';
import { excerptOf, type FlawedProgram } from './flawed-program.ts';
import { buildFlawed } from './read-flawed.ts';
import type { Verdict } from './verdict.ts';

/** What a player is told after the shortest win, with these lines in place of the flawed ones. Throws a CourseError. */
export async function tryFix(
  lab: PlaygroundLab,
  id: string,
  program: FlawedProgram,
  { graph, answer }: SearchedChallenge,
  replacement: string,
): Promise<Verdict> {
  const fix = await buildFlawed(program, replacement);
  return lab.fixedProgram(id, fix).judge(answer, lab.game(id, graph));
}

/** Returns the number of states that the reference fix has. Throws a CourseError. */
export async function checkRepair(
  lab: PlaygroundLab,
  id: string,
  program: FlawedProgram,
  searched: SearchedChallenge,
): Promise<number> {
  const problem = (text: string) => new CourseError(`The challenge "${id}" ${text}`);
  const verdictOf = (replacement: string) => tryFix(lab, id, program, searched, replacement);
  const { reference = '', stillWorks = [] } = lab.challenge(id).repair ?? {};
  if (stillWorks.length === 0) throw problem('needs at least one milestone in `stillWorks`.');
  if (lab.game(id, searched.graph).position(searched.answer).flawRuns.length === 0)
    throw problem(`can be won without running its flawed lines: ${searched.answer.join(', ')}.`);
  const unchanged = await verdictOf(excerptOf(program).flawed.join('\n'));
  if (unchanged.kind !== 'same-attack') throw problem(`misjudges its unchanged lines: ${JSON.stringify(unchanged)}`);
  for (const lazy of ['', 'return;']) {
    // A player cannot get away with lines that do not compile either.
    const verdict = await verdictOf(lazy).catch((error) =>
      error instanceof CourseError ? undefined : Promise.reject(error),
    );
    if (verdict?.kind === 'fixed')
      throw problem(`accepts "${lazy}" as a fix. Add a milestone to \`stillWorks\` that such a program misses.`);
  }
  const verdict = await verdictOf(reference);
  if (verdict.kind !== 'fixed') throw problem(`does not accept its reference fix: ${JSON.stringify(verdict)}`);
  return verdict.states;
}
