/** Makes the plan of `work/carry-plan.ts` for a course on disk, as `lockstep start` needs it. Nothing here writes. */
import { join } from 'node:path';
import { UsageError } from '../course/errors.ts';
import type { Manifest } from '../course/manifest.ts';
import { stepsIn } from '../loader/carried-file.ts';
import { loadManifest } from '../loader/load-manifest.ts';
import { ownPathsOf } from '../loader/own-files.ts';
import { readProgram } from '../loader/read-program.ts';
import { readText } from '../loader/read-text.ts';
import { courseRoot } from '../loader/root.ts';
import { readSkeleton } from '../loader/skeletons.ts';
import { type Carried, type Obstacle, planCarryOver } from '../work/carry-plan.ts';

/**
 * The files that the lab starts with; none if it does not continue another lab. Throws a UsageError if the earlier
 * program cannot be read, or would replace work.
 */
export function carryOver(lab: Manifest, from: 'handed-in' | 'solution', root = courseRoot): Carried['files'] {
  const { id, continues } = lab;
  if (continues === undefined) return [];
  const earlier = readProgram(continues.lab, { kind: from }, root, root);
  const skeleton = Object.fromEntries(continues.files.map((name) => [name, readSkeleton(id, name, root)]));
  const plan = planCarryOver(
    { ...lab, skeleton, isOwnPath: ownPathsOf(lab, root) },
    { ...earlier, isOwnPath: ownPathsOf(loadManifest(continues.lab, root), root) },
    (name) => readText(join(root, 'labs', id, name)),
  );
  if (plan.kind !== 'carried') throw new UsageError(refusalOf(plan, continues.lab, id));
  return plan.files;
}

function refusalOf(obstacle: Obstacle, earlier: string, lab: string): string {
  const number = lab.slice(0, 2);
  const source = `labs/${earlier}/${obstacle.name}`;
  const target = `labs/${lab}/${obstacle.name}`;
  const refusal = (what: string, fix: string) => `${what}, so nothing was changed. ${fix}`;
  const again = `Then run: npx lockstep start ${number}`;
  switch (obstacle.kind) {
    case 'missing':
      return refusal(
        `${source} is missing or cannot be read`,
        `Restore it, or start from the reference solution: npx lockstep start ${number} --from reference`,
      );
    case 'edited': {
      const advice =
        obstacle.waiting.length === 0
          ? `To continue your work, run: npx lockstep watch ${number}. To start over`
          : `Not carried over yet: ${obstacle.waiting.join(', ')}. To back up your work and start over`;
      return refusal(`${target} no longer matches the skeleton`, `${advice}, first run: npx lockstep reset ${number}`);
    }
    case 'unreadable':
      return refusal(`${source}: ${obstacle.problem.text}`, `${obstacle.problem.fix} ${again}`);
    case 'reserved':
      return refusal(
        `Lab ${number} comes with a file called ${obstacle.name}`,
        `Rename ${source}, and update your imports. ${again}`,
      );
    case 'differs':
      return refusal(`${target} exists and differs from ${source}`, `Rename or delete it. ${again}`);
    default:
      return obstacle satisfies never;
  }
}

/** Describes anything that prevents `carryOver` from working with the shipped skeletons. */
export function skeletonProblems({ id, continues }: Manifest, root = courseRoot): string[] {
  if (continues === undefined || continues.unchanged) return [];
  const paths = continues.files.map((name) => `labs/${id}/${name}`);
  // A missing hand-in file is reported as such.
  const lacksSteps = (path: string) => {
    const skeleton = readText(join(root, path));
    return skeleton.kind === 'text' && stepsIn(skeleton.text) === undefined;
  };
  if (!paths.every(lacksSteps)) return [];
  return [`No exported class in ${paths.join(', ')} has a line "// ── New in lab NN".`];
}
