/** Part C: the metrics of an epidemic (§1.4). `../worlds/epidemic.ts` measures them. */
import type { Rule } from '#course';

const tables = {
  class: 'result',
  source: 'Demers et al. 1987, §1.4, Tables 1 to 3',
  lecture: 'residue-traffic-and-delay',
} as const;

const meanOnly =
  'A mean cannot show which step is wrong. If `rumour-cycles` or `needed-before-the-cycle` fails too, fix that ' +
  'first. Otherwise check what they cannot see: the choice of partner, and the coin.';

export const residue: Rule = {
  ...tables,
  id: 'residue',
  rule: 'The residue s, the fraction of sites that a rumour never reaches, matches that of the algorithm.',
  cause: meanOnly,
};

/** The same rule, for a test that measures the choice of partners, on which the residue depends. */
export const uniformPartners: Rule = {
  ...residue,
  cause: 'In each cycle, draw the partner afresh, with the same probability for each of `this.peers`.',
};

export const traffic: Rule = {
  ...tables,
  id: 'traffic',
  rule: 'The traffic m, the number of updates sent per site, matches that of the algorithm.',
  cause: meanOnly,
};

export const lastCycle: Rule = {
  ...tables,
  id: 'last-cycle',
  rule: 'The delay t_last, the number of cycles until a rumour reaches its last site, matches that of the algorithm.',
  cause: meanOnly,
};
