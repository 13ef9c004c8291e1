import { expect, test } from 'vitest';
import { output, Run, send, unsent } from '#dev/run-builder';
import { drawFrom } from '../../../engine/base/draw.ts';
import type { Blame } from '../../../engine/trace/awaited.ts';
import { refOf } from '../../../engine/trace/events.ts';
import type { Evidence } from '../../../engine/trace/violation.ts';
import { type Protocol, roleOf, withReference } from '../../course/suite.ts';
import { blamedNodes, blamelessNodes } from './blame.ts';
import { locateViolation } from './locate-violation.ts';

test("played nodes, given services and the solution's nodes are blameless, but hosts are not", () => {
  const roles = {
    own: roleOf('Own', {}),
    played: roleOf('Played', { isPlayed: true }),
    service: roleOf('Service', {}),
    solved: roleOf('Solved', {}),
    host: { ...roleOf('Host', {}), hosts: 'own.ts' },
    member: { ...roleOf('Host', {}), hostedFields: ['own'] },
  };
  const protocol: Protocol = withReference({ id: 'all', message: roles.own.request, roles }, 'solved');
  const plans = Object.keys(roles).map((role) => ({ id: role, role }));
  const given = ['played.ts', 'service.ts', 'host.ts'];
  expect(blamelessNodes(plans, protocol, { given })).toEqual(['played', 'solved', 'service']);
});

function blamed(run: Run, evidence: Evidence, blameless: readonly string[] = [], since?: number) {
  const due = since === undefined ? undefined : { from: since, to: run.events.length - 1 };
  const located = locateViolation('a-rule', evidence, run.events, due);
  return blamedNodes(evidence, located, due !== undefined, run.events, blameless);
}

const waitOf = (nodes: readonly string[], blame: Blame = {}): Evidence => ({
  facts: [0],
  absent: { kind: 'output' },
  nodes,
  ...blame,
});

// A message travels from a through b and c to d. Then d sends e one that is lost.
const chain = new Run();
const atA = chain.ask('a', null, [send('b', 1)]);
const atB = chain.deliver(atA, 'b', [send('c', 2)]);
const atC = chain.deliver(atB, 'c', [send('d', 3)]);
const atD = chain.deliver(atC, 'd', [output('wrong')]);
const later = chain.ask('d', null, [unsent('e', 4, 'dropped')]);
const wrong = { facts: [refOf(atD, 1)] } as const;

test('a violation blames the nodes that it is about, or those that the rule names, except for blameless ones', () => {
  expect(blamed(chain, wrong)).toEqual(['d']);
  expect(blamed(chain, { ...wrong, blames: ['b', 'a'] })).toEqual(['b', 'a']);
  expect(blamed(chain, { ...wrong, nodes: ['a', 'd'] }, ['d'])).toEqual(['a']);
});

test("a wrong effect of a blameless node leads to the student's node whose message has caused it", () => {
  expect(blamed(chain, wrong, ['d'])).toEqual(['c']);
  expect(blamed(chain, wrong, ['b', 'c', 'd'])).toEqual(['a']);
  expect(blamed(chain, wrong, ['a', 'b', 'c', 'd'])).toEqual([]);
});

test('`blamesPeers` adds the senders behind the cited facts, and no others', () => {
  expect(blamed(chain, { ...wrong, blamesPeers: true })).toEqual(['d', 'c']);
  expect(blamed(chain, { facts: [refOf(atB, 1), refOf(atD, 1)], blamesPeers: true })).toEqual(['d', 'a', 'c']);
});

test('in a wait, the peers are those of the wait, even if the messages to them are lost', () => {
  const withPeers = waitOf(['d'], { blamesPeers: true });
  expect(blamed(chain, waitOf(['d']), [], atA)).toEqual(['d']);
  expect(blamed(chain, withPeers, [], atA)).toEqual(['d', 'c', 'e']);
  expect(blamed(chain, withPeers, [], atD)).toEqual(['d', 'c', 'e']);
  expect(blamed(chain, withPeers, [], later)).toEqual(['d', 'e']);
});

test("a wait for a blameless node blames the nearest of the student's nodes", () => {
  expect(blamed(chain, waitOf(['d']), ['c', 'd', 'e'], atA)).toEqual(['b']);
  expect(blamed(chain, waitOf(['e']), ['e'], atA)).toEqual(['d']);
  expect(blamed(chain, waitOf(['a']), ['a'], later)).toEqual([]);
});

test('a wait that any node could end stays one', () => {
  expect(blamed(chain, waitOf([], { blamesPeers: true }), [], atA)).toEqual([]);
});

test('in any run, it blames every other node that the rule names, never a blameless one, and none twice', () => {
  const nodes = ['a', 'b', 'c', 'd', 'e'];
  for (let seed = 0; seed < 300; seed++) {
    const draw = drawFrom(seed);
    const some = (name: string) => nodes.filter((node) => draw.chance(name, node) < 0.4);
    const hops = Array.from({ length: 8 }, (_, index) => draw.pick(nodes, 'hop', index));
    const run = new Run();
    let last = run.ask('a', null, [send(hops[0] ?? 'a', 0)]);
    for (const [index, node] of hops.entries()) last = run.deliver(last, node, [send(hops[index + 1] ?? 'a', 0)]);
    const named = some('named');
    const blameless = some('blameless');
    const blame = { blames: named, blamesPeers: draw.chance('peers') < 0.5 };
    for (const found of [
      blamed(run, { facts: [refOf(last, 1)], ...blame }, blameless),
      blamed(run, waitOf(['a'], blame), blameless, 3),
    ]) {
      expect(found).toEqual([...new Set(found)].filter((node) => !blameless.includes(node)));
      expect(found).toEqual(expect.arrayContaining(named.filter((node) => !blameless.includes(node))));
    }
  }
});
