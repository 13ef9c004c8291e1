/**
 * Lab 03 D, hidden: messages that arrive while certificates are dormant. An item awakens one, but a certificate does
 * not.
 */

import { filters, type Instruction, type NodeId, type Scenario, script, typed } from '#course';
import * as gossip from '#lab/03-gossip';

const { assume, sendsMatching } = script;
const { whereMessage } = typed<gossip.GossipTypes>();

const { scenario } = gossip.partD;
const two = ['n2', 'n10'];

/** Two sites that push, with r larger than the number of sites. */
const pushing = { ...gossip.lifetimes, exchange: 'push', retention: 5 };

/** The contents that the site sends in `window`. */
const contentsOf = (from: NodeId, window: readonly [number, number]) => ({ from, type: 'contents', window });

/** Drops an awakened certificate that is announced immediately, so the other site's copy awakens later, on its own. */
const unheard = filters.drop({ from: 'n2', window: [1450, 1890] });

function sendsLate(from: NodeId, value: string, within: number): Instruction {
  const where = whereMessage((message) => gossip.entriesOf(message).some((entry) => entry.value === value));
  return assume(sendsMatching({ from, where }), within, `${from} never sent x = ${value}, so it cannot arrive late.`);
}

interface LateCopies extends Pick<Scenario, 'id' | 'title'> {
  readonly arrivals: readonly [number, number?];
  /** When n2 pushes. */
  readonly push: number;
}

/**
 * Messages with the item are sent before it is deleted, and arrive while its certificate is dormant: n10's (v1) at
 * 1500, and n2's (v2) at the `arrivals`. n2 pushes after each one except the last.
 */
function lateCopies({ id, title, arrivals: [first, second], push }: LateCopies) {
  const last = second ?? first;
  const delays = [
    filters.holdUntil(contentsOf('n10', [0, 100]), 1500),
    filters.holdUntil(contentsOf('n2', [200, 250]), first),
  ];
  if (second !== undefined) delays.push(filters.holdUntil(contentsOf('n2', [250, 300]), second), unheard);
  return scenario({
    id,
    title,
    properties: gossip.deletionRules,
    ownRule: gossip.staysDeleted,
    world: gossip.calm(two, pushing, { network: { delay: 5, filters: delays }, until: last + 60 }, [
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
const awakenedElsewhere = lateCopies({
  id: 'awakened-elsewhere',
  title: 'an obsolete copy reaches one site after τ₁, which then pushes; much later, another reaches the second site',
  arrivals: [3300],
  push: 1550,
});

/** At 4300 a certificate that was awakened at 1500 is gone, and one that was awakened at 1900 is dormant. */
const awakenedTwice = lateCopies({
  id: 'awakened-twice',
  title:
    'obsolete copies reach one site and then the other after τ₁; the first pushes; much later, another copy arrives',
  arrivals: [1900, 4300],
  push: 1950,
});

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
      network: {
        delay: 5,
        filters: [
          filters.holdUntil(contentsOf('n10', [0, 100]), 1500),
          filters.holdUntil(contentsOf('n2', [200, 250]), 1900),
          unheard,
        ],
      },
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
    {
      network: { delay: 5, filters: [filters.holdUntil(contentsOf('n10', [850, 950]), 1200)] },
      observe: [1320],
      until: 1330,
    },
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
    {
      network: { delay: 5, filters: [filters.holdUntil(contentsOf('n2', [0, 100]), 900)] },
      observe: [1020],
      until: 1030,
    },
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

export const lateMessages = [awakenedElsewhere, awakenedTwice, prolonged, lateCertificate, olderCertificate];
