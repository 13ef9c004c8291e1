/** Properties that exist only to check a step: how a proposer numbers its attempts, and how it spaces them. */
import { type Evidence, entry, type NodeId, ofLesson, type Ref, typed, Violation } from '#course';
import type { PaxosTypes } from '../protocol.ts';
import { deltas } from '../worlds/script-words.ts';

const { property } = typed<PaxosTypes>();

/** What the lesson's own properties have in common. */
const ofProposers = {
  ...ofLesson,
  goal: 'a proposer prepares a number',
  exercised: (byProposer: object) => Object.keys(byProposer).length > 0,
  initial: () => ({}),
} as const;

/** A design may repeat its prepares a few times before it takes a new number. */
export const REPEATS_MAX = 5;

/** Its state is each proposer's latest prepare to a1. */
export const numbersGrow = property<{
  [proposer: NodeId]: { n: number; ref: Ref; count: number; hasCrashed: boolean };
}>({
  ...ofProposers,
  id: 'numbers-grow',
  rule: 'Each attempt of a proposer has a higher number than the last, even after a crash.',
  on: {
    crash(latest, { node }) {
      const last = latest[node];
      if (last !== undefined) last.hasCrashed = true;
      return latest;
    },
    send(latest, { node, to, message, ref }) {
      if (message.type !== 'prepare' || to !== 'a1') return latest;
      const { n } = message;
      const last = latest[node];
      if (last === undefined || n > last.n) return { ...latest, [node]: { n, ref, count: 1, hasCrashed: false } };
      last.count += 1;
      if (n === last.n && !last.hasCrashed && last.count <= REPEATS_MAX) return latest;
      const when = last.hasCrashed ? 'before its crash' : 'earlier';
      return new Violation(
        { facts: [last.ref, ref], subject: { kind: 'send', path: ['n'], expected: { above: last.n } } },
        `${node} prepared ${last.n} ${when}, and now prepares ${n} instead of a higher number.`,
      );
    },
  },
});

export const RETRIES = 10;

/**
 * Judges the first `RETRIES` gaps between the prepares of p1, and those of p2, in ms. It does not ask for randomness,
 * because proposers may also take turns by rank. Its state is the times of each one's prepares, in µs.
 */
const backsOff = (judge: (ofP1: number[], ofP2: number[], evidence: Evidence) => Violation | undefined) =>
  property<{ [proposer: NodeId]: number[] }>({
    ...ofProposers,
    id: 'backs-off',
    rule: 'Proposers that keep failing wait for different times, which differ by more than an attempt takes.',
    on: {
      send(sentAt, { node, message, at, ref }) {
        if (message.type !== 'prepare') return sentAt;
        entry(sentAt, node, []).push(at);
        const gapsOf = (all: number[] = []) =>
          all.slice(1, RETRIES + 1).map((time, index) => Math.round((time - (all[index] ?? 0)) / 1000));
        const ofP1 = gapsOf(sentAt.p1);
        const ofP2 = gapsOf(sentAt.p2);
        if (ofP1.length + ofP2.length < 2 * RETRIES) return sentAt;
        return judge(ofP1, ofP2, { facts: [ref], nodes: ['p1', 'p2'] }) ?? sentAt;
      },
    },
  });

export const gapsDiffer = backsOff((ofP1, ofP2, evidence) => {
  if (ofP1.some((gap, index) => gap !== ofP2[index])) return undefined;
  return new Violation(evidence, `p1 and p2 left the same gaps between their attempts: ${ofP1.join(', ')} ms.`);
});

/** The largest Δ of the lab, so that a range that ignores it is likely to be too small. In ms. */
export const LARGE_DELTA = 100;

export const gapsLeaveRoom = backsOff((ofP1, ofP2, evidence) => {
  const least = Math.min(...ofP1, ...ofP2);
  const most = Math.max(...ofP1, ...ofP2);
  if (most - least > 4 * LARGE_DELTA) return undefined;
  return new Violation(
    evidence,
    `The gaps between attempts all lie between ${least} and ${most} ms, ` +
      `but an attempt may need ${deltas(4, LARGE_DELTA)} to itself.`,
  );
});
