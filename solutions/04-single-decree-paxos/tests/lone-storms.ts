/**
 * Lab 04, random schedules with one proposer whose accepts are lost. In the other storms a value is chosen early, and
 * every later attempt goes the same way.
 */
import { type Draw, type Fault, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

/**
 * The values of successive proposals, each accepted by a different acceptor. They satisfy P2c: a value is unconstrained
 * only while a majority has accepted nothing, and after that it is one that some majority reports as its highest.
 */
function proposed(draw: Draw, acceptors: number, values: readonly string[]): string[] {
  const free = Math.ceil(acceptors / 2);
  const all: string[] = [];
  for (let i = 0; i < draw.integer(free, acceptors, 'proposals'); i++)
    all.push(i < free ? (values[i % values.length] ?? '') : draw.pick(all.slice(i - free), 'value', i));
  return all;
}

/** There are so few values that reports share them with each other and with the proposer. */
const reports = paxos.partB.storm({
  id: 'reports',
  title: 'acceptors report different proposals that share a few values; a proposer receives them in many orders',
  properties: [paxos.p2c, paxos.onlyProposed],
  seeds: 40,
  world(draw) {
    const { delta, acceptors } = paxos.company(draw, { acceptors: 3 });
    const values = paxos.valuesOf(draw, draw.integer(2, 3, 'values'));
    const first = draw.integer(0, acceptors.length - 1, 'first');
    const accepted = proposed(draw, acceptors.length, values);
    const high = paxos.promises.numbers.to - accepted.length + 1;
    const least = draw.chance('high') < 0.2 ? high : within(draw, { from: 1, to: 9 }, 'least');
    const earlier = accepted.map((value, i) => {
      const to = acceptors[(first + i) % acceptors.length] ?? '';
      return { at: 0, node: 's1', request: paxos.send(to, paxos.accept(least + i, value)) };
    });
    const boots = Array.from({ length: 10 }, (_, i) => (2 + 12 * i) * delta);
    const asked = boots.map((at, i) => ({ at, node: 'p1', request: paxos.propose(draw.pick(values, 'own', i)) }));
    return {
      plan: {
        nodes: paxos.agents({ delta, acceptors, proposers: 1, scripted: 1 }),
        network: { delay: [delta / 10, delta], filters: [{ from: 'p1', type: 'accept', then: { kind: 'drop' } }] },
        faults: boots.slice(1).map((at) => ({ kind: 'crash', node: 'p1', at: at - delta, restartAfter: delta / 2 })),
        requests: [...earlier, ...asked],
        until: 220 * delta,
      },
    };
  },
});

/** Each boot gets a few of the events that start or continue an attempt, in any order and in any phase. */
const anyOrder = paxos.partCAsked.storm({
  id: 'any-order',
  title: 'one proposer is told to lead, asked by a learner, given values and restarted, in any order',
  properties: [paxos.learnedWasChosen, paxos.uniqueNumbers, paxos.onlyProposed, paxos.nextAttempt],
  seeds: 20,
  world(draw) {
    const { delta, acceptors } = paxos.company(draw);
    const query = { node: 'l1', request: paxos.send('p1', { type: 'query' }) };
    const lead = { node: 'p1', request: paxos.lead };
    const requests = [];
    const faults: Fault[] = [];
    let at = delta;
    for (let boot = 0; boot < 16; boot++) {
      const propose = { node: 'p1', request: paxos.propose(`v${boot + 1}`) };
      for (const [i, asks] of [
        [lead, query],
        [lead, query, query, propose],
        [propose, propose, query],
      ].entries()) {
        requests.push({ at, ...draw.pick(asks, 'asks', boot, i) });
        at += draw.pick([0.5, 3, 35, 35], 'pause', boot, i) * delta;
      }
      faults.push({ kind: 'crash', node: 'p1', at, restartAfter: delta / 2 });
      at += delta;
    }
    requests.push({ at, node: 'p1', request: paxos.propose('x') }, { at: at + 100 * delta, ...query });
    const lost = { type: 'accept', then: { kind: 'drop' } } as const;
    return {
      plan: {
        nodes: paxos.agents({ delta, acceptors, proposers: 1, learners: 1, alsoScripted: 'learners' }),
        network: { delay: [delta / 10, delta], filters: [lost, ...paxos.lossy(draw, delta, paxos.mixture(draw))] },
        faults,
        requests,
        healAt: at,
        until: at + 110 * delta,
      },
    };
  },
});

export const loneStorms = [reports, anyOrder];
