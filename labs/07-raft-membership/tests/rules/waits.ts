/** The missed deadlines whose details tell a likely cause which request to follow. Scripts use them too. */
import { type Absence, type Millis, type NodeId, showMs, violationKind } from '#course';
import * as raft from '#lab/06-raft-replication';
import { describeOutcome, describeRequest } from './requests.ts';

/** What is absent while the operator waits for any answer. */
export const answerTo = ({ id }: raft.OperatorRequest): Absence => ({ kind: 'output', pattern: { id } });

/** What is absent until a request has succeeded. Each retry has its own id, so it names none. */
export const successOf = (request: raft.OperatorRequest): Absence =>
  request.type === 'transfer'
    ? raft.messageTo(request.server, { type: 'timeoutNow' })
    : { kind: 'output', pattern: { type: 'changed' } };

export const configurationApplied: Absence = {
  kind: 'output',
  pattern: { type: 'applied', command: { type: 'configuration' } },
};

interface OfRequest {
  readonly node: NodeId;
  readonly request: raft.OperatorRequest;
  readonly ms: number;
}

export const doesNotCarryOut = violationKind(
  ({ node, request, ms }: OfRequest) =>
    `${node} does not carry out ${describeRequest(request)} within ${ms} ms, including the tolerance.`,
);

export const starvesOperator = violationKind(
  ({ node, request, ms }: OfRequest) =>
    `${node} has led a healthy cluster for ${ms} ms, but has not carried out ${describeRequest(request)}, which the ` +
    'operator keeps requesting.',
);

export const starvesClients = violationKind(
  ({ node, type, ms }: { node: NodeId; type: raft.ClientRequest['type']; ms: number }) =>
    `${node} has led a healthy cluster for ${ms} ms, but has not served a single ${type}.`,
);

export const answersNoRequest = violationKind(
  ({ node, requests, ms }: { node: NodeId; requests: readonly raft.OperatorRequest[]; ms: Millis }) =>
    `${node} has committed its configuration and an entry from its term, but has answered no open request for ` +
    `${showMs(ms)}: ${requests.map(describeRequest).join(', ')}.`,
);

export const describeLastCommitted = (configuration: raft.Configuration): string =>
  `The last committed configuration is ${raft.describeConfiguration(configuration)}.`;

export const retriesInVain = violationKind(
  ({ change, configuration }: { change: raft.Change; configuration: raft.Configuration }) =>
    `The operator keeps requesting ${describeRequest(change)} without success. ${describeLastCommitted(configuration)}`,
);

/** It names no request, because each retry has its own id, and a leader may inherit the change without being asked. */
export const changeNotMade = violationKind(
  ({ change, within }: { change: raft.Change; within: number }) =>
    `No server applies ${describeOutcome(change)} within ${within} ms.`,
);

export const doesNotLead = violationKind(
  ({ node, within, hasTolerance }: { node: NodeId; within: number; hasTolerance: boolean }) =>
    `${node} does not become leader within ${within} ms${hasTolerance ? ', including the tolerance' : ''}.`,
);
