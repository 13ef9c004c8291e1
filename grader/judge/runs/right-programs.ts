/** The right programs of a lab, each built once. A run that is shown to a student must accuse none of them. */
import { loadManifest, loadSuite, loadVariants, type ProgramSource, readProgram } from '../../course/catalogue.ts';
import { boundsOf, hostOf, type Run, type WorldTest } from '../../course/make-world.ts';
import { loadPlain } from '../../sandbox/guest/load.ts';
import { whereIn } from '../../sandbox/guest/where.ts';
import { buildProgram } from '../../sandbox/index.ts';
import { affectedTests } from '../lab/affected.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { type Judged, judgeRun } from './judge-run.ts';

/** The right programs that differ in a test, each with a function that plays a run of it. */
export type RightPrograms = (
  test: WorldTest,
) => readonly { readonly label: string; readonly play: (run: Run) => Judged }[];

/** Says which right programs fail in a run of a test, and why. */
export const accused = (programs: RightPrograms, test: WorldTest, run: Run): readonly string[] =>
  programs(test).flatMap(({ label, play }) => {
    const { ending } = play(run);
    if (ending.kind === 'broken') return [`${label}: ${ending.breach.because}`];
    return ending.kind === 'trouble' ? [`${label}: ${ending.trouble.text}`] : [];
  });

export async function rightPrograms(lab: string): Promise<RightPrograms> {
  const bounds = boundsOf(loadManifest(lab));
  const entries = entriesIn(await loadSuite(lab));
  const cache = new Map();
  const load = async (source: ProgramSource, changed: readonly string[]) => {
    const { label, files } = readProgram(lab, source);
    const built = await buildProgram({ files, entries, cache });
    if (built.kind === 'rejected') return []; // `check` reports that when it grades the program
    const start = loadPlain(built.program.code, built.program.stateless);
    return [{ label, files, changed, start, where: whereIn(built.program) }];
  };
  const solution = await load({ kind: 'solution' }, loadManifest(lab).handIn);
  const others = loadVariants(lab).alternatives.map(({ id, files }) => load({ kind: 'alternative', id }, files));
  const programs = [solution, ...(await Promise.all(others))].flat();
  return (test) =>
    programs.flatMap(({ label, files, changed, start, where }) => {
      if (affectedTests([test], files, changed).length === 0) return []; // there it is the solution
      const live = { start, where, classes: test.protocol.roles };
      return [{ label, play: (run) => judgeRun(test, run, hostOf(test, live, bounds), bounds) }];
    });
}
