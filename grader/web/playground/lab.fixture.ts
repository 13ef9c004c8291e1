import type { Move } from '../../engine/simulator/actions.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import { buildFor, loadLab } from './load-lab.ts';
import type { Session } from './session.ts';

/** A lab's playground, with a program built for it. */
export async function labWith(id: string, source: ProgramSource = { kind: 'solution' }, test?: string) {
  const lab = await loadLab(loadManifest(id), test === undefined ? 'none' : 'all');
  return { ...lab, built: (await buildFor(lab, readProgram(id, source))).built };
}

export const act = (session: Session, ...moves: Move[]) => session.act(moves, session.frame().at);

/** Lets this many ms pass, and returns the events so far, oldest first. */
export function after(session: Session, ms: number): string {
  session.play(session.frame().at + 1000 * ms);
  const { events } = session.frame();
  return events
    .map(({ text }) => text)
    .reverse()
    .join('\n');
}
