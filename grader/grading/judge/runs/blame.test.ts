import { expect, test } from 'vitest';
import { output, Run, send, unsent } from '#dev/run-builder';
import { drawFrom } from '../../../engine/base/draw.ts';
import type { Blame } from '../../../engine/trace/awaited.ts';
import { refOf } from '../../../engine/trace/events.ts';
import type { Evidence } from '../../../engine/trace/violation.ts';
import { type Protocol, roleOf, withReference } from '../../course/suite.ts';
import { blamedNodes, isLocal, studentNodes } from './blame.ts';
import { locateViolation } from './locate-violation.ts';

test("played nodes, given services and the solution's nodes are not the student's, but hosts are", () => {
  const roles = {
    own: roleOf('Own', {}),
    played: roleOf('Played', { isPlayed: true }),
    client: { ...roleOf('Played', { isPlayed: true }), isClient: true },
    service: roleOf('Service', {}),
    solved: roleOf('Solved', {}),
    host: { ...roleOf('Host', {}), hosts: 'own.ts' },
    member: { ...roleOf('Host', {}), hostedFields: ['own'] },
  };
  const protocol: Protocol = withReference({ id: 'all', message: roles.own.request, roles }, 'solved');
  const plans = Object.keys(roles).map((role) => ({ id: role, role }));
  const given = ['played.ts', 'service.ts', 'host.ts'];
  expect(studentNodes(plans, protocol, { given })).toEqual(['own', 'host', 'member']);
});

const everyone = ['a', 'b', 'c', 'd', 'e'];

interface Case {
  /** The nodes that run none of the student's code. */
  readonly ours?: readonly string[];
  /** For a wait: the event with which it begins. */
  readonly since?: number;
  readonly isLocal?: boolean;
}

function blamed(run: Run, evidence: Evidence, { ours = [], since, isLocal = true }: Case = {}) {
  const due = since === undefined ? undefined : { from: since, to: run.events.length - 1 };
  const located = locateViolation('a-rule', evidence, run.events, due);
  const students = everyone.filter((node) => !ours.includes(node));
  return blamedNodes(evidence, located, { events: run.events, students, isLocal, isWait: due !== undefined });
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

test("only a rule about a node's own conduct is local", () => {
  const classes = ['safety', 'convention', 'liveness', 'result', 'cost'] as const;
  expect(classes.filter((it) => isLocal({ class: it }))).toEqual(['safety', 'convention']);
  expect([isLocal({ class: 'safety', isGuarantee: true }), isLocal(null)]).toEqual([false, true]);
});

test("a local rule blames only the student's nodes that the violation is about, or that it names", () => {
  expect(blamed(chain, wrong)).toEqual(['d']);
  expect(blamed(chain, { ...wrong, blames: ['b', 'a'] })).toEqual(['b', 'a']);
  expect(blamed(chain, { ...wrong, nodes: ['a', 'd'] }, { ours: ['d'] })).toEqual(['a']);
});

test("a wrong effect of our own node leads first to the student's node whose message has caused it", () => {
  expect(blamed(chain, wrong, { ours: ['d'] })).toEqual(['c', 'a', 'b', 'e']);
  expect(blamed(chain, wrong, { ours: ['c', 'd'] })).toEqual(['b', 'a', 'e']);
  expect(blamed(chain, wrong, { ours: everyone })).toEqual([]);
});

test('any other rule also blames the senders behind the cited facts, and then the rest', () => {
  expect(blamed(chain, wrong, { isLocal: false })).toEqual([...'dcabe']);
  expect(blamed(chain, { facts: [refOf(atB, 1), refOf(atD, 1)] }, { isLocal: false })).toEqual([...'dacbe']);
});

test('in a wait, the peers of that wait come next, even if the messages to them are lost', () => {
  expect(blamed(chain, waitOf(['d']), { since: atA })).toEqual([...'dceab']);
  expect(blamed(chain, waitOf(['d']), { since: later })).toEqual([...'deabc']);
  expect(blamed(chain, waitOf(['d'], { blames: ['a'] }), { since: atA })).toEqual([...'abcde']);
});

test("a wait for our own node blames the nearest of the student's nodes first", () => {
  expect(blamed(chain, waitOf(['d']), { ours: ['c', 'd', 'e'], since: atA })).toEqual(['b', 'a']);
  expect(blamed(chain, waitOf(['e']), { ours: ['e'], since: atA })).toEqual([...'dabc']);
});

test("in any run, it begins with the named nodes, and omits one of the student's only for a local rule", () => {
  for (let seed = 0; seed < 300; seed++) {
    const draw = drawFrom(seed);
    const some = (name: string) => everyone.filter((node) => draw.chance(name, node) < 0.4);
    const hops = Array.from({ length: 8 }, (_, index) => draw.pick(everyone, 'hop', index));
    const run = new Run();
    let last = run.ask('a', null, [send(hops[0] ?? 'a', 0)]);
    for (const [index, node] of hops.entries()) last = run.deliver(last, node, [send(hops[index + 1] ?? 'a', 0)]);
    const blames = some('named');
    const ours = some('ours');
    const ofStudent = (nodes: readonly string[]) => nodes.filter((node) => !ours.includes(node));
    const named = ofStudent(blames);
    const evidence = { facts: [refOf(last, 1)], blames } as const;
    for (const found of [
      blamed(run, evidence, { ours, isLocal: false }),
      blamed(run, waitOf(['a'], { blames }), { ours, since: 3 }),
    ]) {
      expect(found.slice(0, named.length)).toEqual(named);
      expect(found.toSorted()).toEqual(ofStudent(everyone));
    }
    expect(blamed(run, evidence, { ours }).toSorted()).toEqual(named.length > 0 ? named : ofStudent(everyone));
  }
});
