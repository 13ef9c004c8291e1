import { describe, expect, test } from 'vitest';
import type { TraceEvent } from '../../../engine/trace/events.ts';
import { readProgram } from '../../loader/read-program.ts';
import { EVENTS_AIM } from '../kinds/test-failure.ts';
import { gradeLocally } from '../workers/grade-locally.ts';
import { domainViolations, shown, shownIn, shrinkTests, transcriptOf } from './shrink-counterexample.fixture.ts';

describe('with FIFO links', () => shrinkTests('01-lamport-clock', ['queue-by-arrival']));
describe('with crashes', () => shrinkTests('04-single-decree-paxos', ['acceptance-not-saved']));

test('a scenario whose answer never comes names the step that began the wait, not the traffic around it', async () => {
  const { facts } = await shown('01-lamport-clock', 'delivers-when-quiet', 'never-quiet');
  expect(facts[0]?.text).toBe('p2 outputs deliver(id=b2, origin=p1)');
});

describe('a saved run has its choices', () => {
  const lab = '01-lamport-clock';
  test('the current program faces the same choices, and the solution passes with them', async () => {
    const counterexample = await shown(lab, 'queue-by-arrival', 'mutex-storm');
    expect(counterexample.events.length).toBeLessThanOrEqual(EVENTS_AIM);
    const { seed, choices } = transcriptOf(counterexample);
    expect(choices.length).toBeGreaterThan(0);
    const live = async (source: Parameters<typeof readProgram>[1]) => {
      const outcome = await gradeLocally({
        lab,
        program: readProgram(lab, source),
        test: 'mutex-storm',
        seed,
        choices,
      });
      return shownIn(outcome);
    };
    const same = await live({ kind: 'variant', id: 'queue-by-arrival' });
    expect(same?.events).toEqual(counterexample.events);
    expect(await live({ kind: 'solution' })).toBeUndefined();
  });

  test('domainViolations finds a violation', () => {
    const deliver = (n: number, sent: number): TraceEvent => ({
      n,
      at: n,
      kind: 'handler',
      node: 'p2',
      cause: { kind: 'deliver', from: 'p1', message: null, sent },
      effects: [],
    });
    expect(domainViolations(lab, [deliver(3, 2), deliver(4, 1)])).toEqual(['#4 overtakes on p1>p2']);
  });
});

/** The solution, with a first line in onMessage that throws. */
function throwing(lab: string) {
  const program = readProgram(lab, { kind: 'solution' });
  const broken = (text: string) => text.replace(/override onMessage\(.*\{\n/g, "$&throw new Error('always');\n");
  return { ...program, files: new Map([...program.files].map(([name, text]) => [name, broken(text)])) };
}

test.each([
  ['its fold throws without s1 or s2', '06-raft-replication', 'random-logs'],
  ['it has 1,000 nodes', '03-gossip', 'table-1-k1'],
])('an exception in a statistical test is shown in a short run, although %s', async (_, lab, test) => {
  const outcome = await gradeLocally({ lab, program: throwing(lab), tests: [test], runs: 1 });
  if (outcome.kind !== 'graded') throw new Error(outcome.kind);
  const [result] = outcome.report.tests;
  expect(result?.verdict).toBe('threw');
  expect(shownIn(outcome)?.events.length).toBeLessThan(10);
});
