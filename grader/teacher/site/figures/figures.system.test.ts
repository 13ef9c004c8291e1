/** Figures that take a search of a whole lab's tests. */
import { describe, expect, test } from 'vitest';
import { describeEvent } from '../../../engine/trace/describe.ts';
import { simulate } from './simulate.ts';
import { runUntil } from './until.ts';

test('a rule may be violated in the second of its properties', async () => {
  const figure = { lab: '06', variant: 'snapshot-reply-keeps-leader', breaks: 'earlier-liveness-kept', marks: [] };
  expect((await simulate(figure)).problems).toEqual([]);
});

describe('the shortest run until', () => {
  const steps = async (lab: string, until: string, test?: string) =>
    (await runUntil(lab, until, test)).events.map(describeEvent).filter((line) => !line.includes(' starts'));

  test('a state: an election needs a timeout, a request and a vote', async () => {
    expect(await steps('05-raft-election', 's3:role=leader,term=1')).toEqual([
      expect.stringContaining('s3: timer election fires'),
      expect.stringContaining('receives requestVote'),
      expect.stringMatching(/s3 receives voteReply.*role=leader/),
    ]);
  });

  test("the lab's prunes, which let s1 begin, do not hide the shortest way", async () => {
    expect((await steps('05-raft-election', 's3:role=candidate,term=2', 'three-terms')).length).toBe(2);
  });

  test('a rule that is unscored in many tests', async () => {
    expect((await steps('06-raft-replication', 'commit-by-majority')).at(-1)).toContain('commitIndex=1');
  });

  test('a majority is more than one node', async () => {
    expect((await runUntil('04-single-decree-paxos', 'one-value-chosen')).nodes).toContain('a3');
  });

  test("a rule's goal", async () => {
    expect((await steps('05-raft-election', 'election-safety')).length).toBe(3);
  });

  test('a liveness property is not reached before the first request', async () => {
    expect((await steps('04-single-decree-paxos', 'duels-end', 'duel')).at(-1)).toContain('outputs');
  });

  test('a rule that no model check covers comes from a shrunk run', async () => {
    const { isShortest, events } = await runUntil('05-raft-election', 'steps-down');
    expect(isShortest).toBe(false);
    expect(describeEvent(events.at(-1)!)).toContain('role=follower');
    expect(events.length).toBeLessThan(20);
  });

  test.each([
    ['election-safty', undefined, 'Did you mean "election-safety"?'],
    ['role=', undefined, 'is not a state'],
    ['role=king', 'three-terms', 'role (follower, candidate, leader)'],
    ['role=leader', 'three-term', 'Did you mean "three-terms"?'],
  ])('%s in %s is refused', async (until, test, words) => {
    await expect(runUntil('05-raft-election', until, test)).rejects.toThrow(words);
  });
});
