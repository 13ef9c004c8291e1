/** A challenge's public program is published with its fix, so it must be far from a solution. */
import type { Manifest } from '../../grading/course/manifest.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { shippedSkeleton } from '../../grading/loader/skeletons.ts';
import { buildInputOf, type FlawedProgram } from '../../web/playground/fix/flawed-program.ts';
import type { LabCheck } from './lab-check.ts';

/** Of the lab's points. Each rule earns points by itself, so any program that speaks the protocol earns some. */
const SHARE_MAX = 1 / 3;

/** The skeleton, with the program in each file whose class it has. `replacement` replaces the flawed lines. */
function asHandIn(manifest: Manifest, label: string, flawed: FlawedProgram, replacement?: string) {
  const files = new Map(buildInputOf(flawed, replacement).files);
  for (const name of manifest.handIn) {
    const skeleton = shippedSkeleton(manifest.id, name);
    const isReplaced = flawed.classes.some((it) => skeleton.includes(`export class ${it} `));
    files.set(name, isReplaced ? `export * from './${flawed.main}';\n` : skeleton);
  }
  return { kind: 'files', label, files } satisfies ProgramSource;
}

/** Only `check --full` runs the long tests too, which usually take more points away. */
export async function checkUseless(check: LabCheck, id: string, flawed: FlawedProgram, fix: string): Promise<void> {
  const { manifest, isFull, grade, say } = check;
  const programs = [
    asHandIn(manifest, `challenge ${id}`, flawed),
    asHandIn(manifest, `challenge ${id} with its fix`, flawed, fix),
  ];
  for (const program of programs) {
    const report = await grade(program, { quick: true, ...(!isFull && { longTests: [] }) });
    if (typeof report === 'string') {
      say(false, `${program.label} cannot be graded as a hand-in: ${report}`);
      continue;
    }
    const most = Math.floor(SHARE_MAX * report.of);
    const solved = report.parts.filter(({ points, of }) => of > 0 && points === of).map((part) => part.id);
    say(report.points <= most, `${program.label}: as a hand-in, it earns ${report.points} points (at most ${most})`);
    if (solved.length > 0) say(false, `${program.label}: as a hand-in, it solves part ${solved.join(', ')}`);
  }
}
