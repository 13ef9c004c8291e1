/** Lab 03 B, hidden: how often sites with timers start an exchange. */
import * as gossip from '#lab/03-gossip';

const { scenario } = gossip.partB;
const two = ['n2', 'n10'];

const four = [...two, 'n1', 'n11'];

/** Requests arrive more often than any timer fires, until the end. A timer that every request resets never fires. */
const everyPeriod = (period: number) =>
  scenario({
    id: `every-${period}-ms`,
    title: `four sites with cycles of ${period} ms: how often does each start an exchange, and with whom?`,
    properties: [gossip.exchangesContinue(gossip.converges), gossip.regularExchanges, gossip.sumsTell],
    ownRule: gossip.converges,
    world: gossip.calm(
      four,
      { exchange: 'push-pull', cycles: 'timer', period },
      {
        requests: gossip.busy(four, period / 3, 60 * period),
        network: { delay: [period / 10, period / 5] },
        observe: Array.from({ length: 59 }, (_, i) => (i + 0.9) * period),
        until: 60 * period,
      },
    ),
    script: [],
  });

/** Equal copies are no reason to stop exchanging, because later updates must spread too. */
const longSilence = scenario({
  id: 'long-silence',
  title: 'two sites have nothing new to tell each other for 300 periods; then there is an update',
  properties: [gossip.regularExchanges, gossip.converges],
  ownRule: gossip.converges,
  world: gossip.whileConverging(
    gossip.calm(
      two,
      { exchange: 'push-pull', cycles: 'timer' },
      { requests: [gossip.update(5, 'n2', 'x', 'v1'), gossip.update(3005, 'n10', 'x', 'v2')], until: 3320 },
      gossip.askAll(3310, two, ['x']),
    ),
  ),
  script: [],
});

export const cycleScenarios = [everyPeriod(10), everyPeriod(250), longSilence];
