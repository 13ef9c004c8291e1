import { expect, test } from 'vitest';
import { Type, tagged } from '#course';
import { search } from '../../dev/support/small-challenge.ts';
import { RunState } from '../../engine/simulator/run-state.ts';
import type { StageDescription } from '../../engine/trace/stage.ts';
import { StageCheck, stageProblemsIn } from './check-stage.ts';

const protocol = { message: Type.Union([tagged('ping', {}), tagged('pong', {})]) };

/** One node has no status yet. The other has sent each declared type twice, and one type that is not declared. */
function problemsOf(stage: StageDescription): string[] {
  const state = new RunState(['a', 'b'].map((id) => ({ id, role: 'node' })));
  const effects = ['ping', 'pong', 'ping', 'pong', 'own'].map(
    (type) => ({ kind: 'send', to: 'b', message: { type }, fate: 'sent', copies: 1 }) as const,
  );
  state.add({
    n: 0,
    at: 0,
    kind: 'handler',
    node: 'a',
    cause: { kind: 'start', boot: 1 },
    effects,
    status: { term: 1 },
  });
  const check = new StageCheck(stage);
  check.checkNodes(state.nodes);
  check.checkHistory(state.nodes, protocol);
  return check.problems;
}

test('a description may leave out any function', () => {
  expect(problemsOf({})).toEqual([]);
});

test('a function that throws, and a declared type without words, are each reported once', () => {
  const stage: StageDescription = {
    fields: ({ status }) => [{ label: 'term', memory: `${status.term}` }],
    message: ({ type }) => (type === 'ping' ? 'Ping' : undefined),
  };
  expect(problemsOf(stage)).toEqual([
    expect.stringMatching(/^`fields` throws for b, with the status null: .*term/),
    '`message` has no words for pong.',
  ]);
});

test('a challenge’s own words are tried along its win', () => {
  const timer = () => {
    throw new Error('no words');
  };
  const { game, answer } = search({ stage: { timer } });
  expect(stageProblemsIn(game, answer)).toEqual([expect.stringMatching(/^`timer` throws for \w+: no words/)]);
});
