/** What `lockstep play 03` offers. */

import { type Json, numbered, type Playground, type PlaygroundWorld, type RequestButton } from '#course';
import { firstUpdate, killARumour } from './challenges.ts';
import * as lab from './index.ts';

const update = (key: string): RequestButton => ({
  label: `update ${key}`,
  request: (nth) => ({ type: 'update', id: `r${nth}`, key, value: `v${nth + 1}` }),
});
const deleteX: RequestButton = { label: 'delete x', request: (nth) => ({ type: 'delete', id: `r${nth}`, key: 'x' }) };

function world(
  { part, protocol }: typeof lab.partA,
  size: number,
  options: Json,
): Omit<PlaygroundWorld, 'id' | 'title'> {
  return {
    parts: part,
    protocol,
    properties: [...lab.databaseRules, ...lab.databaseConventions],
    plan: { nodes: lab.sites(numbered('s', size), options), network: { delay: [16, 24] }, requests: [firstUpdate] },
    buttons: [update('x'), update('y')],
    msPerSecond: 24,
  };
}

const exchanges = { exchange: 'push-pull', cycles: 'timer', period: lab.period };
const rumours = (antiEntropy: number | null) => lab.table1(1, { cycles: 'timer', antiEntropy });

const worlds: PlaygroundWorld[] = [
  { id: 'mail', title: 'Direct mail', ...world(lab.partA, 5, {}) },
  { id: 'anti-entropy', title: 'Anti-entropy', ...world(lab.partB, 7, exchanges) },
  { id: 'rumours', title: 'Rumours', ...world(lab.partC, 7, rumours(null)) },
  { id: 'backed-up', title: 'Rumours with anti-entropy', ...world(lab.partC, 7, rumours(5)) },
  {
    id: 'certificates',
    title: 'Death certificates',
    ...world(lab.partD, 5, { ...exchanges, tau1: 500, tau2: 1000, retention: 2 }),
    // A site that has discarded a certificate accepts older items again, so the rules against that do not hold.
    properties: [lab.nothingInvented, lab.stampsRise, lab.accurateReports],
    buttons: [update('x'), deleteX],
  },
];

export const playground: Playground = {
  worlds,
  challenges: [killARumour],
  example: {
    world: 'backed-up',
    actions: [],
    moments: [
      { at: 190, caption: 'Cycle 1: s1 tells its update to a random partner.' },
      { at: 290, caption: 'Cycle 2: both pass it on, and the rumour doubles.' },
      { at: 490, caption: 'Cycle 4: sites begin to lose interest. Nobody has told s5.' },
      { at: 590, caption: 'Cycle 5: the rumour is dead, but anti-entropy reaches s5.' },
    ],
    alt: 'An update spreads among seven sites as a rumour, which dies out. Anti-entropy brings it to the last site.',
  },
};
