/** The checks of part D: the physical clock. */

import { type AnyProperty, filters, lessonStep, type Script, times, typed, withHint } from '#course';
import * as clocks from '../index.ts';
import { SOON } from './common.ts';

const { read } = clocks;

const { ask, expect, never, output, sends, sendsMatching, wait } = typed<clocks.PhysicalTypes>().script;

const TAU = 80;
const KAPPA = 0.05;

interface Setting {
  readonly rules?: readonly AnyProperty[];
  /** What the local clocks of p1, p2 and p3 start at, in ms. */
  readonly offsets?: readonly number[];
  readonly rate?: number;
  /** By sender: until when its messages are held back, in ms. Default: none ever arrives. */
  readonly heldUntil?: { readonly [from: string]: number };
}

/** Three processes in a line, with p2 in the middle. A message takes 10 ms. */
function physical(
  hint: string,
  script: Script,
  { rules = [], offsets = [1000.25, 100.5, 500], rate = 1, heldUntil = {} }: Setting = {},
) {
  const until = 20 * TAU;
  const links: Record<string, number>[] = [{ p2: 9 }, { p1: 8, p3: 6 }, { p2: 7 }];
  const nodes = links.map((mu, i) => ({
    id: `p${i + 1}`,
    role: 'process',
    options: { neighbours: Object.keys(mu), tau: TAU, mu, xi: 5, kappa: KAPPA },
    clock: { offset: offsets[i] ?? 0, rate },
  }));
  // A script starts too late to hold what `onStart` sends.
  const holds = nodes.map(({ id }) => {
    const freed = heldUntil[id] ?? until;
    return filters.holdUntil({ from: id, window: [0, freed] }, freed);
  });
  return withHint(hint, {
    protocol: clocks.physicalProtocol,
    world: { plan: { nodes, network: { delay: 10, filters: holds }, until } },
    properties: rules,
    script,
  });
}

const syncs = (to: string) =>
  expect(sends('p2', to, { type: 'sync' }), 2 * TAU, `p2 should send its neighbour ${to} a \`sync\` in every round.`);
/** Readings that span more than three rounds. */
const readings = times(12, (i) => [ask('p2', read(`r${i + 1}`)), wait(23.3)]);
const readsAbout = (time: number, why: string) => [
  ask('p2', read(`at ${time}`)),
  expect(
    { kind: 'output', node: 'p2', where: (it) => Math.abs(Object(it).time - time) < 0.01 },
    TAU,
    `${why}, so p2 should read ${time}.`,
  ),
];
const valueRules = [clocks.neverSetBack, clocks.clockRate, clocks.timePassedOn, clocks.statusShowsClock];
const hearsP1 = { heldUntil: { p1: 0 } };

export const physicalChecks = [
  ...lessonStep('D1', 'Send the time', 'physical-clock.ts', [
    physical('One round of messages', [
      syncs('p1'),
      syncs('p3'),
      never(
        sendsMatching({ from: 'p1', to: 'p3' }),
        2 * TAU,
        'p3 is not a neighbour of p1, so p1 should send it nothing.',
      ),
    ]),
    physical(
      'Not setting the timer again',
      times(4, () => [syncs('p1'), syncs('p3')]),
    ),
    physical('Waiting too long on a slow clock', [wait(4 * TAU)], {
      rules: [clocks.sentEveryTau],
      rate: 1.0001 - KAPPA,
    }),
    physical('Computing C', [wait(3 * TAU)], { rules: valueRules, rate: 1.01 }),
  ]),
  ...lessonStep('D2', 'Read', 'physical-clock.ts', [
    physical(
      'What a read outputs',
      [
        ['e1', 'e2'].map((id) => [
          ask('p2', read(id)),
          expect(output('p2', { type: 'reading', id }), TAU, `p2 should output a reading with the id ${id}.`),
        ]),
        never(output('p2'), SOON, 'p2 should answer each read once.'),
        readings,
      ],
      { rules: [clocks.sentEveryTau] },
    ),
    physical('Reporting a stale or rounded time', [readings], { rules: valueRules }),
  ]),
  ...lessonStep('D3', 'Set forward', 'physical-clock.ts', [
    physical(
      'The new value of C',
      [wait(100), readsAbout(1098.25, "p1's clock shows 1100.25, and its message took 2 ms longer than `mu`")],
      hearsP1,
    ),
    physical('Sending the local clock', [readings], { ...hearsP1, rules: valueRules }),
    physical('Setting the clock back', [readings], { heldUntil: { p1: 0, p3: 100 }, rules: [clocks.neverSetBack] }),
    physical('Miscalculating a second correction', [readings], {
      heldUntil: { p3: 0, p1: 100 },
      offsets: [503, 100, 500],
      rules: valueRules,
    }),
    physical('Leave the timer alone', [wait(4 * TAU)], {
      heldUntil: { p1: 0, p2: 0, p3: 0 },
      rules: [clocks.sentEveryTau],
    }),
  ]),
];
