import type { Move } from '../../engine/simulator/actions.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { type ProgramSource, readProgram } from '../../grading/loader/read-program.ts';
import type { Frame } from './frame.ts';
import { buildFor, loadLab } from './load-lab.ts';
import { movesOfTurn, turnLength } from './random-faults.ts';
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

/** Plays this many turns of random faults, and returns a few frames of each. */
export function framesUnderFaults(session: Session, turns: number): Frame[] {
  const FRAMES_PER_TURN = 5;
  const length = turnLength(session.frame());
  const frames: Frame[] = [];
  for (let turn = 1; turn <= turns; turn++) {
    for (let left = FRAMES_PER_TURN - 1; left >= 0; left--) {
      session.reach({ at: length * (turn - left / FRAMES_PER_TURN), taken: Number.POSITIVE_INFINITY });
      frames.push(session.frame());
    }
    const moves = movesOfTurn(session.frame(), 1, turn);
    if (moves.length > 0) session.act(moves, turn * length);
    frames.push(session.frame());
  }
  return frames;
}
