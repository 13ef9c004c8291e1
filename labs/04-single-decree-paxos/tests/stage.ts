/** The words on the stage. The layout of an agent's storage is up to the student. */
import {
  asSeats,
  asTerm,
  type Json,
  type NodeView,
  namedFields,
  rawDisk,
  receivedSinceBoot,
  type StageDescription,
  type StageField,
  sealed,
} from '#course';
import type { LearnerStatus, PaxosMessage, ProposerStatus } from '../messages.ts';
import { majorityOf, type PaxosTypes } from './protocol.ts';

type Agent = NodeView<PaxosTypes>;

const showNumber = (n: Json) => (n === 0 ? 'nothing' : asTerm(n));

function showProposal(proposal: Json): string | undefined {
  if (proposal === null) return 'nothing';
  const { n, value } = Object(proposal);
  return typeof n === 'number' && typeof value === 'string' ? `${value} in ${n}` : undefined;
}

function proposerFields(agent: Agent, { n, phase }: ProposerStatus): StageField[] {
  const promisers = receivedSinceBoot(agent)
    .filter(({ message }) => message.type === 'promise' && message.n === n)
    .map(({ from }) => from);
  return [
    { label: 'number', memory: n === 0 ? 'none' : asTerm(n) },
    { label: 'promises', memory: n === 0 ? 'none' : asSeats(promisers, majorityOf(agent.options.acceptors)) },
    { label: 'phase', memory: phase },
  ];
}

/** The seats are for the highest-numbered proposal that it has heard of. */
function learnerFields(agent: Agent, { learned }: LearnerStatus): StageField[] {
  const reports = receivedSinceBoot(agent).flatMap(({ from, message }) =>
    message.type === 'accepted' ? { from, ...message } : [],
  );
  const latest = reports.toSorted((a, b) => a.n - b.n).at(-1);
  const acceptors = reports.filter(({ n, value }) => n === latest?.n && value === latest.value).map(({ from }) => from);
  return [
    { label: 'learned', memory: learned ?? 'nothing' },
    {
      label: latest === undefined ? 'acceptances' : `accepted ${showProposal(latest)}`,
      memory: asSeats(acceptors, majorityOf(agent.options.acceptors)),
    },
  ];
}

/** The role says which status an agent has. A scripted one has none. */
function fields(agent: Agent): StageField[] {
  const { role, status } = agent;
  if (status === null) return rawDisk(agent);
  if (role === 'acceptor')
    return namedFields(agent, { promised: { show: showNumber }, accepted: { show: showProposal } });
  if (role === 'proposer') return [...proposerFields(agent, status as ProposerStatus), ...rawDisk(agent)];
  return [...learnerFields(agent, status as LearnerStatus), ...rawDisk(agent)];
}

function wordsOf(message: PaxosMessage): string | undefined {
  switch (message.type) {
    case 'prepare':
      return 'Prepare';
    case 'promise':
      return message.accepted === null ? 'Promise' : `Promise (${showProposal(message.accepted)})`;
    case 'accept':
      return `Accept ${message.value}`;
    case 'accepted':
      return `Accepted ${message.value}`;
    case 'refused':
      return `No, promised ${message.promised}`;
    case 'learned':
      return `${message.value} was chosen`;
    case 'query':
      return 'Anything chosen?';
    default:
      return undefined;
  }
}

function request(request: PaxosTypes['request']): string | undefined {
  if (request?.type === 'propose') return `Propose ${request.value}`;
  if (request?.type === 'lead') return 'Lead';
  return request?.type === 'send' ? `${wordsOf(request.message)} to ${request.to}` : undefined;
}

export const stage: StageDescription<PaxosTypes> = {
  role: ({ role }) => (role === 'scripted' || role === 'relay' ? 'played by the test' : role),
  fields,
  message: (message) => sealed(wordsOf(message), 'n' in message ? message.n : undefined),
  request,
  output: (output) => (output?.type === 'learned' ? `learned ${output.value}` : ''),
};
