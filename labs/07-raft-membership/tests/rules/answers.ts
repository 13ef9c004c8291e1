/** What the operator is told. */
import {
  causeOf,
  type Evidence,
  type Millis,
  millisBetween,
  type NodeId,
  type Ref,
  showMs,
  typed,
  Violation,
  type ViolationKind,
  violationKind,
} from '#course';
import * as raft from '#lab/06-raft-replication';
import { answeredEarly, refusedByTimer } from '../causes/answers.ts';
import { stalled } from '../causes/progress.ts';
import type { MembershipTypes } from '../protocol.ts';
import { type Appending, type Leader, leaders, momentOf } from './leaders.ts';
import { describeRequest, fulfils, isValid, leadsTo, type MembershipFacts, mayTransferFor } from './requests.ts';

const { nodeRule } = typed<MembershipTypes>();

type Answer = Extract<raft.MembershipOutput, { id: number }>;

interface Asked {
  readonly request: raft.OperatorRequest;
  readonly moment: raft.Moment;
  /** The reasons that were true when the request arrived, or are true now. */
  readonly reasons: Set<raft.Reason>;
  /** The index of the latest configuration when the request arrived. An earlier configuration cannot fulfil it. */
  readonly since: number;
  isFulfilled: boolean;
  /** The entry that was appended for it. */
  appended?: Appending;
  isAnswered?: true;
}

interface Memory {
  readonly asked: Map<number, Asked>;
  /** This handler's answers. They are judged when it ends, once the status is known. */
  readonly answers: { readonly answer: Answer; readonly ref: Ref }[];
  arrived: Asked | undefined;
}

type Answering = Leader & { readonly memory: Memory };

function noteReasons({ request, reasons }: Asked, node: NodeId, commitIndex: number, { log, leadership }: Answering) {
  const present = raft.configurationOf(log);
  const isChanging = present.next !== null || raft.configurationIndexOf(log) > commitIndex;
  const known = [present, ...(isChanging ? [raft.configurationOf(log, raft.configurationIndexOf(log) - 1)] : [])];
  if (present.next !== null || known.some((it) => !isValid(request, it, node))) reasons.add('invalid');
  if (!raft.isVoter(present, node)) reasons.add('notLeader').add('busy');
  const hasOthers = [...leadership.open.keys()].some((id) => id !== request.id);
  if (isChanging || hasOthers || raft.termAt(log, commitIndex) !== leadership.term) reasons.add('busy');
  const voters = request.type === 'reconfigure' ? request.voters : request.type === 'promote' ? [request.server] : [];
  if (voters.some((id) => present.learners.includes(id))) reasons.add('notCaughtUp');
}

/** `index` is a committed index, and `committed` is the configuration in force at that index. */
function noteCommitted(asked: Asked, index: number, committed: raft.Configuration): void {
  asked.isFulfilled ||= index >= asked.since && asked.request.type !== 'transfer' && fulfils(committed, asked.request);
}

/** The details of a violation by an answer. */
interface Answered {
  readonly node: NodeId;
  readonly request: raft.OperatorRequest;
  readonly answer: Answer;
}

const wordOf = (answer: Answer) => (answer.type === 'changed' ? answer.type : answer.reason);

const answers = ({ node, request, answer }: Answered) =>
  `${node} answers ${describeRequest(request)} with \`${wordOf(answer)}\`.`;

const noMemory = (): Memory => ({ asked: new Map(), answers: [], arrived: undefined });

const followRequests = {
  request(fact: MembershipFacts['request'], leader: Answering): void {
    const { request } = fact;
    if (!('id' in request)) return;
    const { log, leadership, memory } = leader;
    memory.arrived = {
      request,
      moment: momentOf(fact),
      reasons: new Set(),
      since: raft.configurationIndexOf(log),
      isFulfilled: false,
    };
    memory.asked.set(request.id, memory.arrived);
    noteReasons(memory.arrived, fact.node, leadership.commitIndex, leader);
    noteCommitted(memory.arrived, leadership.commitIndex, raft.configurationOf(log, leadership.commitIndex));
  },
  write(_: unknown, { appending, log, leadership, memory }: Answering): void {
    const configuration = appending?.configuration;
    if (appending === undefined || configuration === undefined || raft.configurationOf(log).next !== null) return;
    const [only, other] = [...leadership.open.values()].filter((it) =>
      leadsTo(it, raft.configurationOf(log), configuration),
    );
    const asked = only && !other ? memory.asked.get(only.id) : undefined;
    if (asked !== undefined) asked.appended = appending;
  },
  output({ node, ref, value }: MembershipFacts['output'], leader: Answering): void {
    const { leadership, memory } = leader;
    if (value.type === 'applied' && value.command.type === 'configuration')
      for (const asked of memory.asked.values())
        if (!asked.isAnswered) noteCommitted(asked, value.index, value.command);
    if (!('id' in value)) return;
    memory.answers.push({ answer: value, ref });
    const asked = memory.asked.get(value.id);
    if (asked !== undefined) noteReasons(asked, node, leadership.commitIndex, leader);
  },
};

/** Judges each answer of this handler to a request that the server has received. */
function eachAnswer(
  { node, before, after }: MembershipFacts['handled'],
  { leadership, memory }: Answering,
  judge: (answered: Answered, asked: Asked, evidence: Evidence) => Violation | undefined,
): Violation | boolean {
  if (after.role !== 'leader' && (memory.arrived !== undefined || before?.role === 'leader'))
    for (const id of leadership.open.keys()) memory.asked.get(id)?.reasons.add('notLeader');
  memory.arrived = undefined;
  let isReached = false;
  for (const { answer, ref } of memory.answers.splice(0)) {
    const asked = memory.asked.get(answer.id);
    if (asked === undefined) continue;
    if (after.role !== 'leader') asked.reasons.add('notLeader');
    const violation = judge({ node, request: asked.request, answer }, asked, { facts: [asked.moment.ref, ref] });
    if (violation !== undefined) return violation;
    asked.isAnswered = true;
    isReached ||= wordOf(answer) !== 'notLeader';
  }
  return isReached;
}

const refusesAppended = violationKind(
  (it: Answered & raft.AtIndex) => `${answers(it)} It has appended that change at index ${it.index}.`,
);

const confirmsUncommitted = violationKind(
  (it: Answered & raft.AtIndex) => `${answers(it)} It has not committed its configuration at index ${it.index}.`,
);

const confirmsUnfulfilled = violationKind(
  (it: Answered & { committed: raft.Configuration }) =>
    `${answers(it)} Its committed configuration is ${raft.describeConfiguration(it.committed)}.`,
);

/** The operator may switch off a machine because of what it is told. */
export const answersTrue = nodeRule({
  id: 'answers-true',
  class: 'safety',
  isGuarantee: true,
  rule:
    'A change that is answered with changed is committed. One that is refused, except with notLeader, has not been ' +
    'appended.',
  source: 'the handout',
  cause: [
    causeOf(refusesAppended, refusedByTimer),
    causeOf(refusesAppended, 'After appending a change, you can no longer refuse it.'),
    answeredEarly,
  ],
  lecture: 'what-it-does-not-give',
  goal: 'a leader answers a change',
  perNode: leaders,
  memory: noMemory,
  on: {
    ...followRequests,
    handled: (handler, leader) =>
      eachAnswer(handler, leader, (answered, asked, evidence) => {
        const { request, answer } = answered;
        if (request.type === 'transfer') return undefined;
        if (answer.type === 'refused') {
          if (answer.reason === 'notLeader' || asked.appended === undefined) return undefined;
          const { index, ref } = asked.appended;
          return new Violation({ ...evidence, effects: [ref] }, refusesAppended({ ...answered, index }));
        }
        const { commitIndex } = handler.after;
        const committed = raft.configurationOf(leader.log, commitIndex);
        noteCommitted(asked, commitIndex, committed);
        if (asked.isFulfilled) return undefined;
        return commitIndex < asked.since
          ? new Violation(evidence, confirmsUncommitted({ ...answered, index: asked.since }))
          : new Violation(evidence, confirmsUnfulfilled({ ...answered, committed }));
      }),
  },
});

const doesNotRedirect = violationKind(
  ({ node, role, request }: { node: NodeId; role: raft.Role; request: raft.OperatorRequest }) =>
    `${node} is a ${role}, but does not refuse ${describeRequest(request)} with \`notLeader\`.`,
);

function notRedirected({ node, ref, before, after }: MembershipFacts['handled'], { arrived, answers }: Memory) {
  if (arrived === undefined || before?.role === 'leader' || after.role === 'leader') return undefined;
  const { request } = arrived;
  const answer = answers.find((it) => it.answer.id === request.id)?.answer;
  if (answer?.type === 'refused' && answer.reason === 'notLeader') return undefined;
  const absent = { kind: 'output', pattern: { type: 'refused', id: request.id, reason: 'notLeader' } } as const;
  return new Violation({ facts: [ref], absent }, doesNotRedirect({ node, role: after.role, request }));
}

const answersUnasked = violationKind(
  ({ node, answer }: Omit<Answered, 'request'>) =>
    `${node} answers id ${answer.id} with \`${wordOf(answer)}\`, but has received no such request since it booted.`,
);

function notAsked({ node, ref }: MembershipFacts['handled'], { asked, answers }: Memory) {
  const stray = answers.find(({ answer }) => !asked.has(answer.id));
  if (stray === undefined) return undefined;
  const subject = { kind: 'output', in: stray.ref, path: ['id'] } as const;
  return new Violation({ facts: [ref], subject }, answersUnasked({ node, answer: stray.answer }));
}

const answersTwice = violationKind((it: Answered) => `${answers(it)} It has already answered that request.`);
const confirmsTransfer = violationKind((it: Answered) => `${answers(it)} A successful transfer is not answered.`);

const givesUpEarly = violationKind(
  (it: Answered & { ms: Millis }) => `${answers(it)} Only ${showMs(it.ms)} have passed since the request.`,
);

const untrue = (why: string) => violationKind((it: Answered) => `${answers(it)} ${why}`);

const untrueReason: { readonly [R in raft.Reason]: ViolationKind<Answered> } = {
  notLeader: untrue('It has been the leader since the request arrived.'),
  invalid: untrue('The request is valid.'),
  busy: untrue('No other request is open, and it has committed its configuration and an entry from its term.'),
  notCaughtUp: untrue('The request does not make a learner a voter.'),
  timedOut: untrue('The request does not involve a transfer.'),
};

const inaccurateAnswer = (handler: MembershipFacts['handled'], leader: Answering) =>
  eachAnswer(handler, leader, (answered, asked, evidence) => {
    const { node, request, answer } = answered;
    if (asked.isAnswered) return new Violation(evidence, answersTwice(answered));
    if (answer.type === 'changed')
      return request.type === 'transfer' ? new Violation(evidence, confirmsTransfer(answered)) : undefined;
    const { reason } = answer;
    if (reason !== 'timedOut' || !mayTransferFor(request, node)) {
      if (asked.reasons.has(reason)) return undefined;
      // If no reason is true, it should not have refused at all.
      const field = asked.reasons.size > 0 && { path: ['reason'], expected: { oneOf: [...asked.reasons] } };
      return new Violation({ ...evidence, subject: { kind: 'output', ...field } }, untrueReason[reason](answered));
    }
    const { options, leadership } = leader;
    const { moment } = asked;
    if (!raft.isWithin(options.electionTimeoutMin, moment, handler, { options, resumed: leadership.resumed }))
      return undefined;
    return new Violation(evidence, givesUpEarly({ ...answered, ms: millisBetween(moment.at, handler.at) }));
  });

export const reasonsAccurate = nodeRule({
  id: 'reasons-accurate',
  class: 'convention',
  rule:
    'A request is answered at most once, and the reason for a refusal is accurate. ' +
    'A leader keeps trying a transfer for at least electionTimeoutMin.',
  source: 'the handout',
  cause: [
    causeOf(doesNotRedirect, 'Check your role before anything else, and answer in the same handler.'),
    causeOf(untrueReason.invalid, 'Compare your checks with the table of requests in the specification.'),
    causeOf(answersUnasked, 'An answer must carry the id of a request that the server has received since it started.'),
    causeOf(answersTwice, 'The request is not closed when it is answered.'),
    causeOf(untrueReason.busy, 'Look at what makes the leader busy, and where that is cleared.'),
    { if: ({ violation }) => Object(violation.absent?.pattern).reason === 'invalid', text: stalled },
    refusedByTimer,
  ],
  lecture: 'what-it-does-not-give',
  goal: 'a leader answers a request',
  perNode: leaders,
  memory: noMemory,
  on: {
    ...followRequests,
    handled: (handler, leader) =>
      notRedirected(handler, leader.memory) ?? notAsked(handler, leader.memory) ?? inaccurateAnswer(handler, leader),
  },
});
