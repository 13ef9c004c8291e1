/** The worker's side of `positionsFrom`. It does without the sandbox and the tracer, which would double its size. */

import { errorMessage } from '../../../grading/course/errors.ts';
import type { LabDefinitions } from '../lab.ts';
import type { PositionReply, PositionRequest } from '../page-data.ts';
import { type ChallengeGraph, Game } from './game.ts';
import { challengeWorld } from './worlds.ts';

export function serveChallenges(definitions: LabDefinitions): void {
  let game: Game | undefined; // each challenge has a worker of its own

  async function replyTo({ challenge, graph, moves }: PositionRequest): Promise<PositionReply> {
    try {
      game ??= new Game(challengeWorld(definitions, challenge), await graphIn(graph), definitions);
      // In an exam, this would let a student find the way by trial and error.
      const isLost = definitions.examWorlds === undefined && game.isProvenLost(moves);
      return { kind: 'done', position: { ...game.position(moves), isLost } };
    } catch (error) {
      return { kind: 'error', text: errorMessage(error) };
    }
  }

  addEventListener('message', async ({ data, ports }) => {
    if ('challenge' in data) ports[0]?.postMessage(await replyTo(data));
  });
  postMessage({ kind: 'working' }); // the script has loaded
}

export const graphIn = (file: Blob): Promise<ChallengeGraph> =>
  new Response(file.stream().pipeThrough(new DecompressionStream('gzip'))).json();
