/**
 * Lab 04 B, the choice of a value. In the other storms all acceptors soon report the same proposal. Here they never do, since no
 * accept of the proposer arrives; and there are so few values that reports share them with each other and with the proposer.
 */
import { type Draw, within } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';

/**
 * The values of successive proposals, each of which another acceptor has accepted. They keep P2c: a value is free only while a
 * majority has accepted nothing, and after that it is one that some majority reports as its highest.
 */
function proposed(draw: Draw, acceptors: number, values: readonly string[]): string[] {
  const free = Math.ceil(acceptors / 2);
  const all: string[] = [];
  for (let i = 0; i < draw.integer(free, acceptors, 'proposals'); i++)
    all.push(i < free ? (values[i % values.length] ?? '') : draw.pick(all.slice(i - free), 'value', i));
  return all;
}

export const reportsStorm = paxos.partB.storm({
  id: 'reports',
  title: 'acceptors report different proposals of few values; a proposer hears them in ever new orders',
  properties: [paxos.p2c, paxos.onlyProposed],
  seeds: 40,
  world(draw) {
    const { delta, acceptors } = paxos.company(draw, { acceptors: 3 });
    const values = paxos.valuesOf(draw, draw.integer(2, 3, 'values'));
    const first = draw.integer(0, acceptors.length - 1, 'first');
    const least = within(draw, { from: 1, to: 9 }, 'least');
    const earlier = proposed(draw, acceptors.length, values).map((value, i) => {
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
