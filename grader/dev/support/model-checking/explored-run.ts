/** For tests of model checks: replays a path as an ordinary run, from the answers that the program gives on it. */

import type { WorldModel } from '../../../engine/model-checker/model.ts';
import type { PathStep } from '../../../engine/model-checker/paths/path.ts';
import { choicesOf, type Run } from '../../../grading/course/make-world.ts';
import { type ModelCheck, type Protocol, testsOf } from '../../../grading/course/suite.ts';
import { answersOn } from '../../../grading/judge/kinds/judge-model-check.ts';
import { replayRecorded } from '../../../grading/judge/runs/counterexample.ts';
import { nodeRunnerOf } from './explored.ts';
import type { SmallProgram } from './small-worlds.ts';

export const bounds = { stepsMax: 1e6, effectsMax: 1e4 };

function protocolFor({ roles }: SmallProgram): Protocol {
  // Schemas that allow anything.
  const any = { request: {}, output: {}, status: {} } as unknown as Protocol['roles'][string];
  const names = Object.entries(roles).map(([role, name]) => [role, { ...any, file: 'model.ts', export: name }]);
  return { id: 'small', message: {} as Protocol['message'], roles: Object.fromEntries(names) };
}

export function ending(check: ModelCheck, program: SmallProgram, steps: readonly PathStep[]) {
  const run: Run = { seed: 0, choices: choicesOf(steps) };
  const { judged, events } = replayRecorded(
    check,
    run,
    answersOn(check, steps, nodeRunnerOf(check, program), bounds),
    bounds,
  );
  const { ending: end } = judged;
  if (end.kind === 'violated')
    return { kind: end.kind, what: end.violation.property?.id, because: end.violation.because, events };
  return {
    kind: end.kind,
    what: end.kind === 'node-error' ? end.nodeError.text : undefined,
    because: undefined,
    events,
  };
}

/** The model as a test of a suite. */
export const modelCheckOf = (program: SmallProgram, model: WorldModel): ModelCheck =>
  testsOf('A', protocolFor(program)).modelCheck({ id: 'small', title: '', ...model });
