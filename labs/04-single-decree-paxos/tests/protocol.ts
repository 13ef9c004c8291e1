/**
 * The roles. Acceptors are named a1, a2, …, proposers p1, … and learners l1, …. The scripted proposers s1, … belong to
 * the test, and no rule judges them. All parts share one protocol, because all agents talk to each other.
 */

import {
  type Absence,
  type Facts,
  type NodeId,
  type PropertyContext,
  type Protocol,
  roleOf,
  sharedOptions,
  showName,
  type TypesOf,
  testsOf,
  withReference,
} from '#course';
import * as messages from '../messages.ts';
import { refuses, reportsHigher, skipsPromise } from './liberties.ts';

const scripted = roleOf('Scripted', { isPlayed: true, request: messages.ScriptedRequest });

export const protocol = {
  id: 'single-decree-paxos',
  message: messages.PaxosMessage,
  roles: {
    acceptor: roleOf('Acceptor', { status: messages.AcceptorStatus }),
    proposer: roleOf('Proposer', { request: messages.ProposerRequest, status: messages.ProposerStatus }),
    learner: roleOf('Learner', { output: messages.LearnerOutput, status: messages.LearnerStatus }),
    scripted,
    relay: { ...scripted, export: 'Relay', output: messages.Received },
  },
  liberties: [skipsPromise, refuses, reportsHigher],
} satisfies Protocol;

type RoleName = keyof typeof protocol.roles;
/**
 * `PaxosTypes<'learner'>` is for a rule that reads the requests and statuses of learners only. Outputs are those of
 * all roles, so no rule can forget that an acceptor or a proposer may output null.
 */
export type PaxosTypes<Name extends RoleName = RoleName> = Omit<
  TypesOf<typeof protocol, messages.PaxosOptions, Name>,
  'output'
> &
  Pick<TypesOf<typeof protocol>, 'output'>;

type Agent = 'acceptor' | 'proposer' | 'learner';

/**
 * The student's agent among scripted ones. `ours`: the roles that the solution plays, so that a mistake in one part
 * costs no points in another. In the student copy, the student's own agents play them.
 */
export function only(own: Agent, ...ours: readonly Agent[]): Protocol {
  const wanted = [own, ...ours, 'scripted', 'relay'];
  const roles = Object.entries(protocol.roles).filter(([name]) => wanted.includes(name));
  return withReference({ ...protocol, roles: Object.fromEntries(roles) }, ...ours);
}

export const partA = testsOf('A', only('acceptor'));
export const partB = testsOf('B', only('proposer', 'acceptor'));
export const partC = testsOf('C', only('learner'));
/** `query` in the proposer belongs to part C. */
export const partCAsked = testsOf('C', only('proposer', 'acceptor'));
export const ofPartD = only('proposer', 'acceptor', 'learner');
export const partD = testsOf('D', ofPartD);
/** The proposer with no agents but scripted ones. */
export const proposerIn = (part: 'B' | 'D') => testsOf(part, only('proposer'));
/** All agents are the student's. Also checks the rules of the earlier parts. */
export const together = testsOf('D', protocol);

export const isAcceptor = (id: NodeId): boolean => id.startsWith('a');
export const isProposer = (id: NodeId): boolean => id.startsWith('p');
export const isLearner = (id: NodeId): boolean => id.startsWith('l');
export const isScriptedProposer = (id: NodeId): boolean => id.startsWith('s');

/** This many distinct acceptors are a majority. */
export const majorityOf = (nodes: readonly NodeId[]): number => Math.floor(nodes.filter(isAcceptor).length / 2) + 1;

/**
 * Half of the acceptors, rounded up. So many overlap every majority, and are therefore a safe quorum for one phase if
 * the other phase uses majorities (Howard, Malkhi and Spiegelman 2016).
 */
export const halfOf = (nodes: readonly NodeId[]): number => Math.ceil(nodes.filter(isAcceptor).length / 2);

/** The value, if the application asks a proposer to propose one. */
export function valueIn({ node, request }: Facts<PaxosTypes>['request']): string | undefined {
  return isProposer(node) && request.type === 'propose' ? request.value : undefined;
}

/** The value, if a learner reports one to the application. */
export const learnedIn = ({ value }: Facts<PaxosTypes>['output']): string | undefined =>
  value?.type === 'learned' ? value.value : undefined;

/** The proposal that an acceptor says that it has accepted, in an `accepted` or in a promise. */
export const acceptedIn = (message: messages.PaxosMessage): messages.Proposal | null =>
  message.type === 'promise' ? message.accepted : message.type === 'accepted' ? message : null;

export const keyOf = ({ n, value }: messages.Proposal): string => `${n} ${value}`;

/** The inverse of `keyOf`. */
export const proposalOf = (key: string): messages.Proposal => ({
  n: Number.parseInt(key, 10),
  value: key.slice(key.indexOf(' ') + 1),
});

export const show = (proposal: messages.Proposal | null): string =>
  proposal === null ? 'nothing' : `proposal ${proposal.n} (${showName(proposal.value)})`;

/** What is absent when a proposer should make an attempt, or go on with one. */
export const anAttempt = (acceptors: readonly NodeId[]): Absence => ({
  kind: 'send',
  types: ['prepare', 'accept'],
  to: acceptors,
});

/** What is absent when a learner should learn this value. */
export const learningOf = (value: string): Absence => ({ kind: 'output', pattern: { type: 'learned', value } });

/** An agent that has not reacted to a message after this many Δ is taken to have ignored it. */
export const REACTION_MAX = 5;

/** All agents in a world have the same options. */
export const optionsOf = (context: Pick<PropertyContext<PaxosTypes>, 'nodes' | 'options'>): messages.PaxosOptions =>
  sharedOptions(context);

/** Δ in µs, the unit of times in facts. */
export const deltaOf = (context: PropertyContext<PaxosTypes>): number => 1000 * optionsOf(context).delay;

/** "30 Δ (600 ms)", because a diagram shows times in ms. `delta` is in ms. */
export const inDeltas = (count: number, delta: number): string =>
  `${count === 1 ? '' : `${count} `}Δ (${Math.round(1000 * count * delta) / 1000} ms)`;
