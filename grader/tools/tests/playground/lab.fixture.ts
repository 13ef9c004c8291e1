import { loadManifest, type ProgramSource, readProgram } from '#grading';
import { buildFor, loadLab } from '../../playground/index.ts';

/** A lab's playground, with a program built for it. */
export async function labWith(id: string, source: ProgramSource = { kind: 'solution' }, test?: string) {
  const lab = await loadLab(loadManifest(id), test);
  return { ...lab, built: (await buildFor(lab, readProgram(id, source))).built };
}
