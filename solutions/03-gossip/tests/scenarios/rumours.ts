/** Lab 03 C, hidden: when a site loses interest, and how anti-entropy backs up the rumours. */

import { filters, type MessageFilter, script, times, typed } from '#course';
import * as gossip from '#lab/03-gossip';
import { rumoursLost } from './duties.ts';

const { assume, end, expect, sendsMatching, wait } = script;
const { whereMessage } = typed<gossip.RumourTypes>();

const { scenario } = gossip.partC;
const two = ['a', 'b'];
const three = ['a', 'b', 'c'];

/** Short-lived rumours, backed up by anti-entropy. */
const backed: gossip.RumourOptions = { ...gossip.table1(1), cycles: 'timer', period: 10, antiEntropy: 3 };

interface Pair {
  readonly options?: Partial<gossip.RumourOptions>;
  readonly filters?: readonly MessageFilter[];
  readonly requests: gossip.Requests;
}

/** Sites a and b push in rounds, and lose interest after three unnecessary contacts. */
const pair = ({ options = {}, filters = [], requests }: Pair) => ({
  plan: {
    nodes: gossip.sites(two, gossip.table1(3, options)),
    network: { delay: 5, filters },
    requests,
    until: 1500,
  },
  workload: gossip.rounds(two, { most: 12 }),
});

const isAbout = (value: string) =>
  whereMessage((message) => gossip.entriesOf(message).some((entry) => entry.value === value));

/** One in each cycle. */
const tells = (site: string, value: string, cycles: number, why = 'k is 3') =>
  times(cycles, (i) =>
    expect(
      {
        ...sendsMatching({ from: site, type: 'rumours', where: isAbout(value) }),
        fields: { type: 'rumours', entries: [{ key: 'x', value }] },
      },
      i === 0 ? 600 : 1.5 * gossip.period,
      `${why}, so ${site} should tell x = ${value} in ${cycles} cycles in a row, but it did so in ${i || 'none'}.`,
    ),
  );

/** The first contact is useful, and the next three are unnecessary. */
const doubledAnswers = scenario({
  id: 'doubled-answers',
  title: 'two sites; every answer arrives twice',
  properties: [],
  ownRule: gossip.rumourCycles,
  world: pair({
    filters: [filters.duplicate({ type: 'feedback' }, [1, 2])],
    requests: [gossip.update(1, 'a', 'x', 'v1')],
  }),
  script: tells('a', 'v1', 4),
});

/** b has had one unnecessary contact about v1. The count for v2 starts from zero. */
const newerRumour = scenario({
  id: 'newer-rumour',
  title: 'two sites; an update to a key whose earlier update is still hot',
  properties: [],
  ownRule: gossip.rumourCycles,
  world: pair({ requests: [gossip.update(1, 'a', 'x', 'v1'), gossip.update(250, 'a', 'x', 'v2')] }),
  script: tells('b', 'v2', 3),
});

/** The exchanges soon show that the copies are equal, but only an answer counts towards losing interest. */
const answersLost = scenario({
  id: 'answers-lost',
  title: 'two sites with an exchange in every cycle; every answer to a rumour is lost',
  properties: [],
  ownRule: gossip.rumourCycles,
  world: pair({
    options: { antiEntropy: 1 },
    filters: [filters.drop({ type: 'feedback' })],
    requests: [gossip.update(1, 'a', 'x', 'v1')],
  }),
  script: tells('a', 'v1', 7, 'No feedback arrives'),
});

/** The first rumours are lost. */
const knownForLong = scenario({
  id: 'known-for-long',
  title: 'the first four rumours are lost, so that anti-entropy can deliver the update before they do',
  properties: [gossip.notNeededLater],
  ownRule: gossip.neededBeforeTheCycle,
  world: pair({
    options: gossip.table1(5, { antiEntropy: 1 }),
    filters: [filters.drop({ from: 'a', type: 'rumours', nth: [1, 2, 3, 4] })],
    requests: [gossip.update(1, 'a', 'x', 'v1')],
  }),
  script: [assume(gossip.stores('b', 'v1'), 350, 'Anti-entropy did not bring x = v1 to b within 350 ms.')],
});

/** Exchanges are three cycles apart, and the contents of the first one are lost too. */
const onlyAntiEntropy = scenario({
  id: 'only-anti-entropy',
  title:
    'two sites back up their rumours with anti-entropy; ' +
    'every rumour is lost, and so are the contents of the first exchange',
  properties: [],
  ownRule: gossip.everywhereInTheEnd,
  world: {
    plan: {
      nodes: gossip.sites(two, backed),
      network: {
        delay: 1,
        filters: [filters.drop({ type: 'rumours' }), filters.drop({ type: 'contents', window: [0, 40] })],
      },
      until: 1100,
    },
  },
  script: [
    wait(5),
    gossip.askToUpdate('a', 'x', 'v1'),
    gossip.storesItsOwn('a', 'v1'),
    expect(
      gossip.stores('b', 'v1'),
      1000,
      'a has x = v1, and 1000 ms have passed, nearly all without losses, but b still has not stored it.',
    ),
    end(),
  ],
});

/** Whether exchanges push or pull, one of the two sites must start the exchange that delivers the update. */
const emptySite = scenario({
  id: 'empty-site',
  title: 'all rumours are lost, and one of two sites has nothing at all',
  properties: [gossip.everywhereInTheEnd],
  ownRule: gossip.everywhereInTheEnd,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { ...backed, exchange: 'pull', antiEntropy: 1, cycles: 'world', period: gossip.period },
      { network: gossip.rumoursLost, until: 5 * gossip.period },
      [
        gossip.update(5, 'a', 'x', 'v1'),
        ...[1, 2, 3].flatMap((n) => two.map((site) => gossip.cycle(n * gossip.period, site, n))),
        ...gossip.askAll(4 * gossip.period, two, ['x']),
      ],
    ),
  ),
  script: [],
});

/** Only a has cycles. It has an entry, so an exchange has something to deliver, and its rumour soon goes cold. */
const everyThirdCycle = scenario({
  id: 'every-third-cycle',
  title: 'two sites with an exchange every third cycle; one of them runs seven cycles',
  properties: [gossip.regularExchanges],
  ownRule: gossip.regularExchanges,
  world: gossip.calm(two, { ...backed, cycles: 'world', period: gossip.period }, { until: 9 * gossip.period }, [
    gossip.update(5, 'a', 'x', 'v1'),
    ...[1, 2, 3, 4, 5, 6, 7].map((n) => gossip.cycle(n * gossip.period, 'a', n)),
  ]),
  script: [],
});

/** The same with the sites' own timers, while requests arrive more often than any timer fires. */
const everySecondPeriod = scenario({
  id: 'every-second-period',
  title: 'three busy sites with an exchange every second cycle, and cycles of 250 ms',
  properties: [gossip.exchangesContinue(gossip.everywhereInTheEnd), gossip.regularExchanges],
  ownRule: gossip.everywhereInTheEnd,
  world: gossip.calm(
    three,
    { ...backed, period: 250, antiEntropy: 2 },
    { requests: gossip.busy(three, 80, 15_000), until: 15_000 },
  ),
  script: [],
});

/** Equal copies are no reason to stop exchanging. */
const longSilence = scenario({
  id: 'long-silence-behind',
  title:
    'two sites have nothing new to tell each other for 300 periods; then there is an update, whose rumours are lost',
  properties: [gossip.everywhereInTheEnd],
  ownRule: gossip.everywhereInTheEnd,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      backed,
      { network: gossip.rumoursLost, requests: [gossip.update(3005, 'a', 'x', 'v1')], until: 3920 },
      gossip.askAll(3910, two, ['x']),
    ),
  ),
  script: [],
});

export const rumourScenarios = [
  doubledAnswers,
  newerRumour,
  answersLost,
  knownForLong,
  onlyAntiEntropy,
  rumoursLost,
  emptySite,
  everyThirdCycle,
  everySecondPeriod,
  longSilence,
];
