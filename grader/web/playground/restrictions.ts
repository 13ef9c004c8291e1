/** Which moves a world rules out, and why. */
import type { Restriction } from './frame.ts';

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
