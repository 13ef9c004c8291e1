/**
 * The roles. Acceptors are named a1, a2, …, proposers p1, … and learners l1, …. The scripted proposers s1, … belong to
 * the test, and no rule judges them. All parts share one protocol, because all agents talk to each other.
 */
import {
  type Facts,
  type NodeId,
  type PropertyContext,
  type Protocol,
  roleOf,
  sharedOptions,
  type TypesOf,
  testsOf,
  withReference,
} from '#course';
import * as messages from '../../messages.ts';

export const protocol = {
  id: 'single-decree-paxos',
  message: messages.PaxosMessage,
  roles: {
    acceptor: roleOf('Acceptor', { status: messages.AcceptorStatus }),
    proposer: roleOf('Proposer', { request: messages.ProposerRequest, status: messages.ProposerStatus }),
    learner: roleOf('Learner', { output: messages.LearnerOutput, status: messages.LearnerStatus }),
    scripted: roleOf('Scripted', { request: messages.ScriptedRequest }),
  },
} satisfies Protocol;

type RoleName = keyof typeof protocol.roles;
/** `PaxosTypes<'learner'>` is for a rule that reads the requests, outputs and statuses of learners only. */
export type PaxosTypes<Name extends RoleName = RoleName> = TypesOf<typeof protocol, messages.PaxosOptions, Name>;

/** The other roles run the solution, so a mistake in one part costs no points in another. */
const onlyOwn = (role: 'acceptor' | 'proposer' | 'learner'): Protocol =>
  withReference(protocol, ...['acceptor', 'proposer', 'learner'].filter((it) => it !== role));

export const partA = testsOf('A', onlyOwn('acceptor'));
export const partB = testsOf('B', onlyOwn('proposer'));
export const partC = testsOf('C', onlyOwn('learner'));
/** `query` in the proposer belongs to part C. */
export const partCAsked = testsOf('C', onlyOwn('proposer'));
export const ofPartD = onlyOwn('proposer');
export const partD = testsOf('D', ofPartD);
/** All agents are the student's. Checks rules from every part, which earn their points elsewhere. */
export const together = testsOf('D', protocol);

export const isAcceptor = (id: NodeId): boolean => id.startsWith('a');
export const isProposer = (id: NodeId): boolean => id.startsWith('p');
export const isLearner = (id: NodeId): boolean => id.startsWith('l');

/** This many distinct acceptors are a majority. */
export const majorityOf = (nodes: readonly NodeId[]): number => Math.floor(nodes.filter(isAcceptor).length / 2) + 1;

/** The value, if the application asks a proposer to propose one. */
export function valueIn({ node, request }: Facts<PaxosTypes>['request']): string | undefined {
  return isProposer(node) && request.type === 'propose' ? request.value : undefined;
}

/** All agents in a world have the same options. */
export const optionsOf = (context: Pick<PropertyContext<PaxosTypes>, 'nodes' | 'options'>): messages.PaxosOptions =>
  sharedOptions(context);

/** Δ in µs, the unit of times in facts. */
export const deltaOf = (context: PropertyContext<PaxosTypes>): number => 1000 * optionsOf(context).delay;
