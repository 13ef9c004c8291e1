/** Which moves a world or a challenge rules out, and why. */
import type { Action, Move } from '../../engine/simulator/actions.ts';
import type { Challenge } from '../../grading/course/playground.ts';
import type { Frame, Restriction } from './frame.ts';
import { nameOf, type Press } from './move-names.ts';

export type ChallengeRules = Pick<Challenge, 'limits' | 'crashes' | 'network' | 'partition'>;

const assumptions: { readonly [kind: string]: string } = {
  crash: 'no node crashes',
  restart: 'a crashed node stays down',
  pause: 'no node pauses',
  fire: 'no timer fires early',
  cut: 'no link is cut',
  drop: 'no message is lost',
  delay: 'no message is late',
  duplicate: 'no message arrives twice',
};

/** Finishes the sentence "This world assumes that …". `entry`: of a world's `outsideModel`. */
export function assumptionOf(entry: string): string {
  const [kind = '', node] = entry.split(' ');
  return node === undefined ? (assumptions[kind] ?? `there is no "${kind}"`) : `${node} never crashes`;
}

export const worldRestrictions = (outsideModel: readonly string[]): Restriction[] =>
  outsideModel.map((entry) => ({
    moves: entry.split(' '),
    reason: `This world assumes that ${assumptionOf(entry)}.`,
    canBeIgnored: true,
  }));

export const busyRestriction = (node: string): Restriction => ({
  moves: ['press', node],
  reason: `${node} takes one request at a time, and has another to answer first.`,
  canBeIgnored: false,
});

export const beyond = ({ limits }: ChallengeRules): string =>
  `That goes beyond this challenge, which allows ${limits}.`;

/** `leavesGraph`: whether the move, if made now, asks the state graph for a step that it does not have. */
export function challengeRestrictions(
  challenge: ChallengeRules,
  { nodes, messages }: Pick<Frame, 'nodes' | 'messages'>,
  past: readonly Action[],
  leavesGraph: (move: Move | Press) => boolean,
): Restriction[] {
  const { crashes, network, partition } = challenge;
  const restrictions: Restriction[] = [];
  const ruleOut = (moves: readonly string[], reason: string) =>
    restrictions.push({ moves, reason, canBeIgnored: false });

  const crashed = past.filter(({ kind }) => kind === 'crash').length;
  if (crashes === undefined) ruleOut(['crash'], 'In this challenge, no node crashes.');
  else if (crashed >= crashes.most) ruleOut(['crash'], beyond(challenge));
  for (const { id } of nodes)
    if (crashes?.nodes?.includes(id) === false) ruleOut(['crash', id], `In this challenge, ${id} never crashes.`);

  const faults = { set: [], multiset: ['duplicate'], fifo: ['duplicate', 'drop', 'cut'] }[network];
  for (const kind of faults) ruleOut([kind], `In this challenge, ${assumptionOf(kind)}.`);

  const [oneSide = [], otherSide = []] = partition ?? [];
  for (const from of oneSide)
    for (const to of otherSide)
      ruleOut(nameOf({ kind: 'heal', from, to }), `In this challenge, ${from} and ${to} cannot be reconnected.`);

  // Only a move that runs a handler can leave the graph.
  const moves = [
    ...messages.map(({ from, to, type, nth }): Move => ({ kind: 'deliver', from, to, type, nth })),
    ...nodes.flatMap(({ id: node, isUp, isPaused, timers, buttons }) => [
      ...(isUp ? [] : [{ kind: 'restart', node } as const]),
      ...(isPaused ? [{ kind: 'resume', node } as const] : []),
      ...timers.map(({ name }): Move => ({ kind: 'fire', node, timer: name })),
      ...buttons.map((label): Press => ({ kind: 'press', node, label })),
    ]),
  ];
  for (const move of moves.filter(leavesGraph)) ruleOut(nameOf(move), beyond(challenge));
  return restrictions;
}
