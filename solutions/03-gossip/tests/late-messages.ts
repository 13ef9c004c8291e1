/**
 * Lab 03 D, hidden: messages that arrive while certificates are dormant. An item awakens one, but a certificate does
 * not.
 */
import { type Instruction, type MessageFilter, type NodeId, script, typed, within } from '#course';
import * as gossip from '#lab/03-gossip';

const { whereMessage } = typed<gossip.GossipTypes>();

const { scenario, storm } = gossip.partD;
const two = ['n2', 'n10'];

/** Two sites that push, with r larger than the number of sites. */
const pushing = { ...gossip.lifetimes, exchange: 'push', retention: 5 };

/** Holds back the contents that the site sends in `window` until `until`. */
const held = (from: NodeId, window: readonly [number, number], until: number): MessageFilter => ({
  from,
  type: 'contents',
  window,
  then: { kind: 'hold', until },
});

/** Drops an awakened certificate that is announced immediately, so the other site's copy awakens later, on its own. */
const unheard: MessageFilter = { from: 'n2', window: [1450, 1890], then: { kind: 'drop' } };

function sendsLate(from: NodeId, value: string, within: number): Instruction {
  const where = whereMessage((message) => gossip.entriesOf(message).some((entry) => entry.value === value));
  return script.assume(
    script.sendsMatching({ from, where }),
    within,
    `${from} never sent x = ${value}, so it cannot arrive late.`,
  );
}

/**
 * Messages with the item are sent before it is deleted, and arrive while its certificate is dormant: n10's (v1) at
 * 1500, and n2's (v2) at the given times. n2 pushes after each one except the last.
 */
function lateCopies(id: string, title: string, [first, second]: readonly [number, number?], push: number) {
  const last = second ?? first;
  const filters: MessageFilter[] = [held('n10', [0, 100], 1500), held('n2', [200, 250], first)];
  if (second !== undefined) filters.push(held('n2', [250, 300], second), unheard);
  return scenario({
    id,
    title,
    properties: gossip.deletionRules,
    ownRule: gossip.staysDeleted,
    world: gossip.calm(two, pushing, { network: { delay: 5, filters }, until: last + 60 }, [
      gossip.update(10, 'n10', 'x', 'v1'),
      gossip.cycle(20, 'n10', 1),
      gossip.cycle(110, 'n10', 2),
      gossip.update(205, 'n2', 'x', 'v2'),
      gossip.cycle(210, 'n2', 1),
      ...(second === undefined ? [] : [gossip.cycle(260, 'n2', 2)]),
      gossip.cycle(310, 'n2', 3),
      gossip.deletion(400, 'n2', 'x'),
      gossip.cycle(420, 'n2', 4),
      gossip.cycle(push, 'n2', 5),
      ...gossip.askAll(last + 50, two, ['x']),
    ]),
    script: [sendsLate('n10', 'v1', 100), sendsLate('n2', 'v2', 300)],
  });
}

/** At 3300, a certificate with the first activation (400) is gone, and one with the second (1500) is dormant. */
const awakenedElsewhere = lateCopies(
  'awakened-elsewhere',
  'an obsolete copy reaches one site after τ₁, which then pushes; much later, another reaches the second site',
  [3300],
  1550,
);

/** At 4300 a certificate that was awakened at 1500 is gone, and one that was awakened at 1900 is dormant. */
const awakenedTwice = lateCopies(
  'awakened-twice',
  'obsolete copies reach one site and then the other after τ₁; the first pushes; much later, another copy arrives',
  [1900, 4300],
  1950,
);

/** At 2300 a certificate that was awakened at 1500 is dormant, and one that was awakened at 1900 is active. */
const prolonged = scenario({
  id: 'prolonged',
  title: 'obsolete copies reach one site and then the other after τ₁; the second pushes within τ₁ of the first copy',
  properties: [gossip.certificatesAreKept, gossip.certificatesAreCounted],
  ownRule: gossip.certificatesAreKept,
  world: gossip.calm(
    two,
    pushing,
    {
      network: { delay: 5, filters: [held('n10', [0, 100], 1500), held('n2', [200, 250], 1900), unheard] },
      until: 2400,
    },
    [
      gossip.update(10, 'n10', 'x', 'v1'),
      gossip.cycle(20, 'n10', 1),
      gossip.update(205, 'n2', 'x', 'v2'),
      gossip.cycle(210, 'n2', 1),
      gossip.deletion(400, 'n2', 'x'),
      gossip.cycle(420, 'n2', 2),
      gossip.cycle(1950, 'n10', 2),
      gossip.cycle(2300, 'n2', 3),
    ],
  ),
  script: [sendsLate('n10', 'v1', 100), sendsLate('n2', 'v2', 300)],
});

/** n10 sends its certificate while it is active. It arrives when n2's certificate for the same deletion is dormant. */
const lateCertificate = scenario({
  id: 'late-certificate',
  title: 'a certificate arrives late at a site where it is dormant, and must not awaken it',
  properties: [gossip.certificatesOnTime, ...gossip.deletionRules],
  ownRule: gossip.staysDeleted,
  world: gossip.calm(
    two,
    pushing,
    { network: { delay: 5, filters: [held('n10', [850, 950], 1200)] }, observe: [1320], until: 1330 },
    [
      gossip.update(10, 'n2', 'x', 'v1'),
      gossip.cycle(20, 'n2', 1),
      gossip.deletion(400, 'n2', 'x'),
      gossip.cycle(420, 'n2', 2),
      gossip.update(880, 'n10', 'y', 'v2'), // so that there is something to send
      gossip.cycle(900, 'n10', 1),
      gossip.cycle(1250, 'n2', 3),
      ...gossip.askAll(1300, two, ['x', 'y']),
    ],
  ),
  script: [], // a design that sends only what differs has nothing to send late
});

/** Both sites delete x. n10's stamp is the later one, whether stamps come from a clock or a counter. */
const olderCertificate = scenario({
  id: 'older-certificate',
  title: 'the certificate of an earlier deletion reaches a site whose own is dormant, and must not awaken it',
  properties: [gossip.certificatesOnTime],
  ownRule: gossip.certificatesOnTime,
  world: gossip.calm(
    two,
    pushing,
    { network: { delay: 5, filters: [held('n2', [0, 100], 900)] }, observe: [1020], until: 1030 },
    [
      gossip.deletion(10, 'n2', 'x'),
      gossip.cycle(20, 'n2', 1),
      gossip.deletion(110, 'n10', 'x'),
      gossip.cycle(950, 'n10', 1),
      ...gossip.askAll(1000, two, ['x']),
    ],
  ),
  script: [],
});

/** The other storms end before any certificate is dormant. Here every certificate state meets every kind of event. */
const lateStorm = storm({
  id: 'late-storm',
  title:
    'updates, deletions and crashes over many multiples of τ₁; duplicates arrive when certificates are dormant or gone',
  properties: [gossip.certificatesAreKept, gossip.certificatesAreCounted, gossip.nothingInvented, gossip.stampsRise],
  features: ['push-pull', 'world cycles', 'retention sites'],
  seeds: 14,
  world(draw) {
    const nodes = draw.chance('three') < 0.3 ? [...two, 'n1'] : two;
    const tau1 = gossip.promises.tau1.from;
    const until = 12_000;
    const tau2 = draw.pick([1, 4], 'tau2') * tau1;
    const retention = within(draw, gossip.promises.retention, 'retention');
    const some = <T>(count: number, kind: string, make: (at: number, node: NodeId, i: number) => T): T[] =>
      Array.from({ length: count }, (_, i) =>
        make(draw.integer(1, until, kind, 'at', i), draw.pick(nodes, kind, 'site', i), i),
      );
    const changes = some(8, 'change', (at, node, i) => {
      const key = draw.pick(['x', 'y', 'z'], 'key', i);
      const deleter = draw.pick(nodes, 'deleter', i);
      return [gossip.update(at, node, key, `v${i + 1}`), gossip.deletion(at + tau1, deleter, key)];
    });
    const filters: MessageFilter[] = [
      { chance: draw.pick([0, 0.3], 'loss'), then: { kind: 'drop' } },
      { type: 'contents', then: { kind: 'duplicate', copies: 3, spread: [0, 6 * tau1] } },
    ];
    return gossip.calm(
      nodes,
      { exchange: 'push-pull', tau1, tau2, retention },
      {
        network: { delay: 5, filters },
        requests: [...changes.flat(), ...some(100, 'cycle', (at, node, i) => gossip.cycle(at, node, i + 1))],
        faults: some(30, 'crash', (at, node, i) => ({
          kind: 'crash',
          node,
          at,
          u: draw.chance('effects', i),
          restartAfter: 5,
        })),
        until,
      },
    );
  },
});

export const lateMessages = [awakenedElsewhere, awakenedTwice, prolonged, lateCertificate, olderCertificate, lateStorm];
