/** Runs a player's fix in a sealed realm, as the judge of a lab's page runs a student's program. */
import { loadSealed, sealRealm } from '../../../grading/sandbox/guest/load-sealed.ts';
import { answerCommands, tell } from '../../page/answer.browser.ts';
import { Game } from '../challenge/game.ts';
import { graphIn } from '../challenge/worker.browser.ts';
import { publicChallenge } from '../challenge/worlds.ts';
import type { LabDefinitions } from '../lab.ts';
import { FixedProgram } from './fixed-program.ts';
import type { FixCommand } from './page-data.ts';

/** The least time between two heartbeats, in ms. */
const QUIET_MS = 500;

export function serveFixes(definitions: LabDefinitions): void {
  /** The page asks for one position after another of the program that was judged last. */
  let last: { readonly code: string; readonly program: FixedProgram } | undefined;
  let toldAt = 0;
  const onWork = () => {
    if (performance.now() - toldAt < QUIET_MS) return;
    toldAt = performance.now();
    tell({ kind: 'working', done: 0, of: 1, test: '' });
  };

  sealRealm();
  answerCommands(async (command: FixCommand) => {
    const challenge = publicChallenge(definitions, command.challenge);
    const { code } = command.program.built;
    if (command.kind === 'judge' || last?.code !== code)
      last = { code, program: new FixedProgram(challenge, definitions, command.program, loadSealed) };
    const { program } = last;
    if (command.kind === 'position') return program.position(command.moves);
    return program.judge(command.moves, new Game(challenge, await graphIn(command.graph), definitions), onWork);
  });
}
