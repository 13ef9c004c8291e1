/** Lab 04 A, every short sequence of messages to one acceptor. */
import { disturbed, sequencesOf } from '#course';
import * as paxos from '#lab/04-single-decree-paxos';
import { acceptorRules } from '../storms/lone-acceptor.ts';
import { inTurn, message, restart, silence } from './steps.ts';

const { DELTA } = paxos;

const proposerOf = (n: number) => `s${1 + (n % 2)}`;
const prepare = (n: number) => message(`prepare ${n}`, proposerOf(n), 'a1', paxos.prepare(n));
/** Two proposals may have the same value or different ones. */
const accept = (n: number) => message(`accept ${n}`, proposerOf(n), 'a1', paxos.accept(n, n % 2 === 0 ? 'x' : 'y'));

/** Any order is legal, because the other two acceptors may have made the majorities. */
const steps = [...[9, 10, 11].flatMap((n) => [prepare(n), accept(n)]), restart('a1'), silence(500)];

/** These show what the acceptor believes that it has promised and accepted. */
const probes = [accept(8), accept(10), prepare(12)];

export const acceptorSweep = paxos.partA.sweep({
  id: 'acceptor-orders',
  title: 'one acceptor gets every sequence of three prepares, accepts, restarts and silences',
  properties: [...acceptorRules, paxos.acceptorStatus],
  dimensions: { steps: sequencesOf(steps, 3, 3) },
  world({ steps }) {
    const { parts, end } = inTurn([...steps, ...probes], { from: DELTA, gap: 2 * DELTA });
    const { plan } = paxos.calm({ scripted: 2 }, end / DELTA + 2 * paxos.REACTION_MAX);
    return { plan: disturbed(plan, ...parts) };
  },
});
