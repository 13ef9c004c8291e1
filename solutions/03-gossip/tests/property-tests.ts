/** Lab 03 A, hidden: `newer` on random stamps. */

import { fc, type Json, propertyTest } from '#course';
import * as gossip from '#lab/03-gossip';

/** Deliberately not in string order. */
const sites = ['n2', 'n10', 'n1', 'n11', '10', 'n20', 'n3', 'n12', 'n5', '9', 'n13', 'n7'];

export const newerTest = propertyTest({
  id: 'newer-law',
  title: 'newer(a, b, nodes) for any two stamps',
  part: 'A',
  ownRule: gossip.lastWriterWins,
  call: { file: 'replica.ts', export: 'newer' },
  cases: {
    arbitrary: fc
      .tuple(fc.nat(3), fc.nat(3), fc.nat(11), fc.nat(11))
      .map(([a, b, i, j]): Json[] => [{ time: a, site: sites[i] ?? '' }, { time: b, site: sites[j] ?? '' }, sites]),
    runs: 500,
  },
  check: gossip.checkNewer,
});
