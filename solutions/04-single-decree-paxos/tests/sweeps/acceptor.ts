/** Lab 04 A, every short sequence of messages to one acceptor, and every kind of value that it must remember. */
import { disturbed, inTurn, type PlannedWorld, type SweepStep, sequencesOf } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { acceptorRules } from '../storms/lone-acceptor.ts';
import { HOP, message, restart, silence } from './steps.ts';

const { DELTA } = paxos;
const forms: { readonly [kind: string]: string } = paxos.promises.values.forms;

const proposerOf = (n: number) => `s${1 + (n % 2)}`;
const prepare = (n: number) => message(`prepare ${n}`, proposerOf(n), 'a1', paxos.prepare(n));
const accept = (n: number, value = `v${n}`) => message(`accept ${n}`, proposerOf(n), 'a1', paxos.accept(n, value));

/** Half of the handler's effects happen, so it usually writes, but does not answer. */
const crashMidway: SweepStep = {
  name: 'a1 crashes in its next handler',
  at: (at) => ({ faults: [{ kind: 'crash', node: 'a1', at, u: 0.5, waitMs: 3 * DELTA, restartAfter: HOP }] }),
};

/** Any order is legal, because the other two acceptors may have made the majorities. */
const messages = [9, 10].flatMap((n) => [prepare(n), accept(n)]);
const steps = [...messages, restart('a1'), crashMidway, silence(502)];

/** These show what the acceptor believes that it has promised and accepted. */
const probes = [accept(8), accept(10), prepare(12)];

function world(steps: readonly SweepStep[]): PlannedWorld {
  const { parts, end } = inTurn(steps, { from: DELTA, gap: 2 * DELTA });
  const { plan } = paxos.calm({ scripted: 2 }, end / DELTA + 2 * paxos.REACTION_MAX);
  return { plan: disturbed(plan, ...parts) };
}

export const acceptorSweeps = [
  paxos.partA.sweep({
    id: 'acceptor-orders',
    title: 'one acceptor gets every sequence of three prepares, accepts, crashes and silences',
    properties: [...acceptorRules, paxos.acceptorStatus],
    dimensions: { steps: sequencesOf(steps, 3, 3) },
    skips: ({ steps: [first] }) => first !== crashMidway && !messages.some((it) => it === first),
    world: ({ steps }) => world([...steps, ...probes]),
  }),

  paxos.partA.sweep({
    id: 'acceptor-values',
    title: 'an acceptor must report each kind of value, for near and distant numbers, and after a crash',
    properties: acceptorRules,
    dimensions: {
      'kind of value': Object.keys(forms),
      'next number': [10, paxos.promises.numbers.to - 2],
    },
    world({ 'kind of value': kind, 'next number': n }) {
      return world([prepare(9), accept(9, forms[kind]), prepare(n), prepare(n + 1), restart('a1'), prepare(n + 2)]);
    },
  }),
];
