/** For tests of the engine: runs a small program in the simulator. */

import { protocolOf } from '#dev/model-checking/explored';
import { bounds } from '#dev/model-checking/explored-run';
import type { SmallProgram } from '#dev/model-checking/small-worlds';
import { modelProgram } from '#dev/models/program';
import type { Facts } from '../trace/facts.ts';
import { LiveBackend } from './live-backend.ts';
import { wanting } from './observer.ts';
import type { WorldPlan } from './plan.ts';
import type { Instruction } from './script.ts';
import { ScriptRunner } from './script-runner.ts';
import { World } from './world.ts';

/** The outputs of the run. Throws if it does not finish. */
export function simulate(
  program: SmallProgram,
  plan: WorldPlan,
  seed = 1,
  script?: readonly Instruction[],
): Facts['output'][] {
  const outputs: Facts['output'][] = [];
  const outcome = new World({
    plan,
    seed,
    bounds,
    workload: undefined,
    backend: new LiveBackend(modelProgram(program.make, program.roles)),
    protocol: protocolOf(program),
    observer: {
      wants: wanting('output'),
      fact(_kind, fact) {
        if ('value' in fact) outputs.push(fact);
        return false;
      },
    },
    director: script && new ScriptRunner(script),
  }).run();
  if (outcome.kind !== 'finished') throw new Error(JSON.stringify(outcome));
  return outputs;
}
