import { errorMessage } from '../../grading/course/errors.ts';
import { loadLesson } from '../../grading/loader/load-lesson.ts';
import { loadPlayground } from '../../grading/loader/load-playground.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Alternative } from '../../grading/loader/variants.ts';
import { panelsFile } from '../../web/page/panels-file.ts';
import { checkRepair } from '../../web/playground/fix/check-repair.ts';
import { buildFor, flawedProgram, loadLab, searchChallenge } from '../../web/playground/load-lab.ts';
import { playAtRandom } from '../../web/playground/players.ts';
import { checkHandIn } from './check-flawed.ts';
import { loadStage, StageCheck, stageProblemsIn } from './check-stage.ts';
import type { LabCheck } from './lab-check.ts';

const RANDOM_MOVES = 150;
/** Random games in each world, for each correct program. */
const games = { usual: 1, full: 10 } as const;

/** Returns the picture of the example run, as SVG; undefined if the lab has none. */
export async function checkPlayground(
  check: LabCheck,
  alternatives: readonly Alternative[],
): Promise<string | undefined> {
  const { manifest, isFull, say } = check;
  const definition = await loadPlayground(manifest.id);
  if (definition === undefined) return undefined;
  const lab = await loadLab(manifest);
  const build = async (source: ProgramSource) => (await buildFor(lab, readProgram(manifest.id, source))).built;
  const solution = await build({ kind: 'solution' });
  const correct = new Map([['solution', solution]]);
  for (const { id } of isFull ? alternatives : [])
    correct.set(`alternative ${id}`, await build({ kind: 'alternative', id }));

  const stageCheck = new StageCheck(await loadStage(manifest.id));
  for (const [label, program] of correct) {
    for (const world of definition.worlds) {
      for (let seed = 1; seed <= (isFull ? games.full : games.usual); seed++) {
        const session = lab.playground.open({ test: `play-${world.id}`, seed, actions: [] }, program);
        playAtRandom(session, seed, RANDOM_MOVES, world.outsideModel, () => stageCheck.checkNodes(session.nodes));
        stageCheck.checkHistory(session.nodes, world.protocol);
        const { property, because } = session.counterexample() ?? {};
        if (because !== undefined)
          say(
            false,
            `playground ${world.id}, seed ${seed}: the ${label} violates ${property} after random moves: ${because}`,
          );
      }
    }
  }

  for (const problem of stageCheck.problems) say(false, `tests/stage.ts: ${problem}`);

  for (const { id } of lab.playground.menu.challenges) {
    const { step } = lab.playground.challenge(id);
    if (step !== undefined && !loadLesson(manifest.id).steps.some((it) => it.id === step))
      say(false, `challenge ${id}: the lesson has no step ${step}`);
    try {
      const searched = await searchChallenge(lab, id);
      say(true, `challenge ${id}: it can be won in ${searched.answer.length} moves`);
      for (const problem of stageProblemsIn(lab.playground.game(id, searched.graph), searched.answer))
        say(false, `challenge ${id}, on the stage: ${problem}`);
      const flawed = flawedProgram(lab, id);
      if (flawed === undefined) continue;
      const states = await checkRepair(lab.playground, id, flawed, searched);
      say(true, `challenge ${id}: its reference fix holds in all ${states} states`);
      await checkHandIn(check, id, flawed, lab.playground.challenge(id).repair?.reference ?? '');
    } catch (error) {
      say(false, errorMessage(error));
    }
  }

  const example = lab.playground.example(solution);
  if (example === undefined) return undefined;
  say(example.panels.length > 1, `the example run has ${example.panels.length} panels (it needs 2)`);
  return panelsFile(example.panels, example.alt);
}
