import { expect, test } from 'vitest';
import { refOf, type TraceEvent } from '../../engine/trace/events.ts';
import type { NodeState } from '../../engine/trace/stage.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { blameOf } from './blame.ts';

const follower: NodeState = { id: 'a', isUp: true, role: { word: 'follower' }, fields: [], outputs: [] };
const leader: NodeState = { ...follower, role: { word: 'leader', authority: 'holds' } };
const voter: NodeState = { ...follower, fields: [{ label: 'voted for', memory: 'b' }] };
const crashed: NodeState = { ...follower, isUp: false };

/** The node has one state after each event, and the violation cites the second event. */
function formerWords(states: readonly NodeState[]): string[] {
  const events: TraceEvent[] = [
    { n: 1, at: 0, kind: 'handler', node: 'a', cause: { kind: 'timer', name: 't' }, effects: [] },
  ];
  const run = { events, facts: [{ ref: refOf(1, 0) }] } as unknown as Counterexample;
  const steps = states.map((state, event) => ({ event, changed: [state] }));
  return blameOf(run, steps).former.map(({ words }) => words);
}

test.for([
  ['it still leads', [follower, leader, leader], []],
  ['it has stepped down', [follower, leader, follower], ['was leader']],
  ['it led all along, and has crashed', [leader, leader, crashed], ['was leader']],
  ['its role had nothing to do with it', [follower, follower, leader], []],
  ['a value has merely changed', [follower, voter, follower], []],
  ['a crash has erased a value', [follower, voter, crashed, follower], ['before its crash: voted for b']],
  ['the value has survived the crash', [follower, voter, crashed, voter], []],
] as const)('what a blamed node says about its past if %s', ([, states, words]) => {
  expect(formerWords(states)).toEqual(words);
});
