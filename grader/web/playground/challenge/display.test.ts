import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { graphFile, loadLab } from '../load-lab.ts';
import { CROSSING_MS, deadEndOf, displayOf, sceneOf } from './display.ts';
import type { MoveOption } from './position.ts';

test('after any move, the summary is about its node, and the animation ends in the still drawing', async () => {
  const lab = await loadLab(loadManifest('05-raft-election'));
  const graph = JSON.parse(gunzipSync(await graphFile(lab, 'two-leaders')).toString());
  const game = lab.playground.game('two-leaders', graph);
  const verbs = {
    deliver: 'receives',
    fire: 'fires',
    request: 'gets the request',
    crash: 'crashes',
    restart: 'restarts',
  };
  for (let seed = 1; seed <= 10; seed++) {
    let display = displayOf(game.position([]));
    for (const move of game.playAtRandom(seed, 12, { duplicates: true }).moves) {
      const before = display.position;
      const made = before.options.find((it) => it.move === move) as MoveOption; // it is an allowed move
      const position = game.position([...before.moves, move]);
      display = displayOf(position, display, made);
      expect(position.lastMove?.cause).toMatch(new RegExp(`^${made.node}.* ${verbs[made.kind]}`));
      if (made.kind === 'deliver') {
        const hasChanged = position.nodes.some(({ status }, i) => status !== before.nodes[i]?.status);
        expect(position.lastMove?.changes.length !== 0).toBe(hasChanged);
      }
      expect(display.waiting, 'as after a reload').toEqual(displayOf(position).waiting);
      const still = sceneOf(displayOf(position), CROSSING_MS);
      expect(new Set(sceneOf(display, CROSSING_MS).messages)).toEqual(new Set(still.messages));
    }
  }
});

test('a dead end is a position that is not won, and in which every move is refused', () => {
  const crash: MoveOption = { move: 'crash a', kind: 'crash', node: 'a', label: 'crash' };
  const refused = { ...crash, refusal: 'No.' };
  const message = { from: 'b', text: 'ping', mark: { label: 'Pi', colour: 1 }, copies: 1, wasDelivered: true };
  const duplicate: MoveOption = { move: 'deliver b a ping', kind: 'deliver', node: 'a', label: 'ping', message };
  expect(deadEndOf({ options: [refused] })).toContain('dead end');
  expect(deadEndOf({ options: [refused, duplicate] })).toContain('deliver a message again');
  expect(deadEndOf({ options: [crash, duplicate] })).toBeUndefined();
  expect(deadEndOf({ options: [crash], isLost: true })).toContain('no longer win');
  expect(deadEndOf({ options: [], violation: 'Two leaders.' })).toBeUndefined();
});
