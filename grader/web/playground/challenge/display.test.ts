import { expect, test } from 'vitest';
import { search } from '../../../dev/support/small-challenge.ts';
import { deadEndOf, endingOf, sceneOf } from './display.ts';
import type { Envelope, MoveOption } from './position.ts';

const { game, answer } = search({ opening: ['request c1', 'deliver c1 c1 think'], crashes: { most: 1 } });

test('a scene offers every move, suggests only one of two equal envelopes, and offers nothing in a replay', () => {
  const position = game.position([]);
  const chosen: string[] = [];
  const { nodes, messages } = sceneOf(position, {
    choose: ({ move }) => chosen.push(move),
    suggested: 'deliver c1 s1 add',
  });
  for (const move of [...nodes.flatMap(({ moves = [] }) => moves), ...messages.map(({ move }) => move)]) move?.make();
  expect(new Set(chosen)).toEqual(new Set(position.options.map(({ move }) => move)));
  expect(messages.map(({ move }) => move?.isSuggested)).toEqual([false, true, false]);
  expect(JSON.stringify(sceneOf(position))).not.toContain('"name"');
});

test('a violation outranks the green banner, whose moves bring back their messages', () => {
  const held = { title: 'It fails', text: '', moves: [1] };
  expect(endingOf(game.position(answer), { held })).toMatchObject({ outcome: 'violated', nodes: ['s1'] });
  const position = game.position(['deliver c1 s1 add']);
  expect(endingOf(position, {})).toBeUndefined();
  const { blame } = sceneOf(position, undefined, endingOf(position, { held }));
  expect(blame).toMatchObject({ outcome: 'held', messages: [{ to: 's1', note: 'sent at the start' }] });
});

test('a dead end is a position that is not won, and in which every move is refused', () => {
  const crash: MoveOption = { move: 'crash a', kind: 'crash', node: 'a', label: 'Crash' };
  const refused = { ...crash, refusal: 'No.' };
  const duplicate: MoveOption = { move: 'deliver b a ping', kind: 'deliver', node: 'a', label: 'Ping' };
  const ping: Envelope = {
    key: '',
    from: 'b',
    to: 'a',
    phrase: { words: '' },
    raw: '',
    sentIn: 0,
    move: duplicate.move,
  };
  const received = [ping];
  expect(deadEndOf({ received, options: [refused] })).toContain('dead end');
  expect(deadEndOf({ received, options: [refused, duplicate] })).toContain('deliver a message again');
  expect(deadEndOf({ received: [], options: [refused, duplicate] })).toBeUndefined();
  expect(deadEndOf({ received, options: [crash, duplicate] })).toBeUndefined();
  expect(deadEndOf({ received, options: [crash], isLost: true })).toContain('no longer win');
  expect(deadEndOf({ received, options: [], violation: 'Two leaders.' })).toBeUndefined();
});
