/** Lab 03 B, hidden: a second fault strikes while a site catches up after a crash. */
import { drawFaults, type FaultProfile, script, typed, unscored } from '#course';
import * as gossip from '#lab/03-gossip';

const { whereMessage } = typed<gossip.GossipTypes>();

export const crashAfterRepair = gossip.partB.scenario({
  id: 'crash-after-repair',
  title: 'an empty site gets one entry from an exchange, and crashes at once',
  properties: [unscored(gossip.nothingRolledBack)],
  ownRule: unscored(gossip.nothingRolledBack),
  world: gossip.calm(['n2', 'n10'], { exchange: 'push-pull' }, { until: 5100 }),
  script: [
    gossip.ask(gossip.update(0, 'n2', 'x', 'v1')),
    script.wait(5),
    gossip.ask(gossip.cycle(0, 'n2', 1)),
    script.assume(gossip.stores('n10', 'v1'), 5000, 'The exchange never brought x = v1 to n10.'),
    script.crash('n10'),
    script.restart('n10'),
    ...gossip.askAll(0, ['n10'], ['x']).map(gossip.ask),
    script.wait(5),
    { kind: 'end' },
  ],
});

const ids = ['n2', 'n10', 'n1', 'n11'];
const keys = ['k1', 'k2', 'k3'];
const period = 10;

/** In cycles. One site is down until `restart`, and misses every update. */
const restart = 12;
const heal = 26;
const end = heal + 30;

const profile: FaultProfile = {
  timeUnit: period,
  secondFaults: {
    shareOfRuns: 1,
    count: 3,
    // Every design repairs a copy with contents.
    triggers: [whereMessage((it) => it.type === 'contents' && gossip.entriesOf(it).length > 0)],
    after: restart,
    nthMax: 2,
    // Before the contents arrive, or just after they have been merged.
    delay: { oneOf: [0, 0.25] },
    duration: [0.5, 4],
  },
};

export const interruptedRepairs = gossip.partB.storm({
  id: 'interrupted-repairs',
  title: 'a site restarts with a stale copy; during its repair, it or its partner crashes, pauses or is cut off',
  properties: [
    gossip.nothingInvented,
    gossip.nothingRolledBack,
    unscored(gossip.stampsRise),
    gossip.accurateReports,
    gossip.converges,
  ],
  features: [...gossip.exchangeForms, 'timer cycles'],
  seeds: 30,
  world(draw) {
    const [stale = '', ...others] = gossip.shuffled(draw, ids);
    const options = { exchange: draw.pick(gossip.exchangeForms, 'exchange'), cycles: 'timer', period };
    const { faults } = drawFaults(draw, profile, { nodes: ids, before: heal * period });
    // Without these gets, the next repair would hide that a crash has undone this one.
    const gets = Array.from({ length: heal - restart }, (_, i) =>
      gossip.askAll((restart + i + 0.9) * period, [stale], [draw.pick(keys, 'asked', i)]),
    );
    return gossip.whileConverging(
      gossip.calm(
        ids,
        options,
        {
          network: { delay: [1, 2] },
          faults: [{ kind: 'crash', node: stale, at: 1, restartAfter: restart * period - 1 }, ...faults],
          requests: [...gossip.updates(draw, others, keys, 5, 3 * period), ...gets.flat()],
          healAt: heal * period,
          until: (end + 1) * period,
        },
        gossip.askAll(end * period, ids, keys),
      ),
    );
  },
});
