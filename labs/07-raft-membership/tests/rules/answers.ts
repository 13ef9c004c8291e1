/** What the operator is told. */
import { type NodeId, type Ref, type Rule, Violation } from '#course';
import * as raft from '#lab/06-raft-replication';
import { stalled } from '../causes/progress.ts';
import { answeredEarly, refusedByTimer } from '../causes/safety.ts';
import {
  describeRequest,
  fulfils,
  isValid,
  type Leader,
  leaderRule,
  leadsTo,
  mayTransferFor,
  momentOf,
} from './requests.ts';

type Answer = Extract<raft.MembershipOutput, { id: number }>;

interface Asked {
  readonly request: raft.OperatorRequest;
  readonly moment: raft.Moment;
  /** The reasons that were true when the request arrived, or are true now. */
  readonly reasons: Set<raft.Reason>;
  /** The index of the latest configuration when the request arrived. An earlier configuration cannot fulfil it. */
  readonly since: number;
  isFulfilled: boolean;
  /** The index of the entry that was appended for it. */
  index?: number;
  isAnswered?: true;
}

interface Memory {
  readonly asked: Map<number, Asked>;
  /** The answers given in this handler. They are judged when it ends, once the status is known. */
  readonly answers: { readonly answer: Answer; readonly ref: Ref }[];
  arrived: Asked | undefined;
}

function noteReasons({ request, reasons }: Asked, node: NodeId, commitIndex: number, { log, office }: Leader<Memory>) {
  const present = raft.configurationOf(log);
  const isChanging = present.next !== null || raft.configurationIndexOf(log) > commitIndex;
  const known = [present, ...(isChanging ? [raft.configurationOf(log, raft.configurationIndexOf(log) - 1)] : [])];
  if (present.next !== null || known.some((it) => !isValid(request, it, node))) reasons.add('invalid');
  if (!raft.isVoter(present, node)) reasons.add('notLeader').add('busy');
  const hasOthers = [...office.open.keys()].some((id) => id !== request.id);
  if (isChanging || hasOthers || raft.termAt(log, commitIndex) !== office.term) reasons.add('busy');
  const voters = request.type === 'reconfigure' ? request.voters : request.type === 'promote' ? [request.server] : [];
  if (voters.some((id) => present.learners.includes(id))) reasons.add('notCaughtUp');
}

/** `index` is a committed index, and `committed` is the configuration in force at that index. */
function noteCommitted(asked: Asked, index: number, committed: raft.Configuration): void {
  asked.isFulfilled ||= index >= asked.since && asked.request.type !== 'transfer' && fulfils(committed, asked.request);
}

const untrue: { readonly [R in raft.Reason]: string } = {
  notLeader: 'It has been the leader since the request arrived.',
  invalid: 'The request is valid.',
  busy: 'No other request is open, and it has committed its configuration and an entry from its term.',
  notCaughtUp: 'The request does not make a learner a voter.',
  timedOut: 'The request does not involve a transfer.',
};

/** What is wrong with an answer. It follows "s1 answers … with …." */
type Flaw = (
  answer: Answer,
  asked: Asked,
  handler: raft.RaftFacts['handled'],
  leader: Leader<Memory>,
) => string | false;

/** The operator may switch off a machine because of what it is told. */
const misleads: Flaw = (answer, asked, { after: { commitIndex } }, { log }) => {
  if (asked.request.type === 'transfer') return false;
  if (answer.type === 'refused')
    return (
      answer.reason !== 'notLeader' &&
      asked.index !== undefined &&
      `It has appended that change at index ${asked.index}.`
    );
  const committed = raft.configurationOf(log, commitIndex);
  noteCommitted(asked, commitIndex, committed);
  if (asked.isFulfilled) return false;
  return commitIndex < asked.since
    ? `It has not committed its configuration at index ${asked.since}.`
    : `Its committed configuration is ${raft.describeConfiguration(committed)}.`;
};

const isInaccurate: Flaw = (answer, asked, handler, { office: { resumed }, options }) => {
  if (asked.isAnswered) return 'It has already answered that request.';
  if (answer.type === 'changed') return asked.request.type === 'transfer' && 'A successful transfer is not answered.';
  const { reason } = answer;
  if (reason !== 'timedOut' || !mayTransferFor(asked.request, handler.node))
    return !asked.reasons.has(reason) && untrue[reason];
  const isEarly = raft.isWithin(options.electionTimeoutMin, asked.moment, handler, { options, resumed });
  return isEarly && `Only ${raft.elapsed(asked.moment, handler)} have passed since the request.`;
};

const answerRule = (rule: Rule & { readonly goal: string }, flawOf: Flaw) =>
  leaderRule<Memory>({
    ...rule,
    memory: () => ({ asked: new Map(), answers: [], arrived: undefined }),
    request(fact, leader) {
      const { request } = fact;
      if (!('id' in request)) return;
      const { log, office, memory } = leader;
      memory.arrived = {
        request,
        moment: momentOf(fact),
        reasons: new Set(),
        since: raft.configurationIndexOf(log),
        isFulfilled: false,
      };
      memory.asked.set(request.id, memory.arrived);
      noteReasons(memory.arrived, fact.node, office.commitIndex, leader);
      noteCommitted(memory.arrived, office.commitIndex, raft.configurationOf(log, office.commitIndex));
    },
    append({ index, configuration }, { log, office, memory }) {
      if (configuration === undefined || raft.configurationOf(log).next !== null) return;
      const [only, other] = [...office.open.values()].filter((it) =>
        leadsTo(it, raft.configurationOf(log), configuration),
      );
      const asked = only && !other ? memory.asked.get(only.id) : undefined;
      if (asked !== undefined) asked.index = index;
    },
    output(fact, leader) {
      const value = fact.value;
      const { office, memory } = leader;
      if (value.type === 'applied' && value.command.type === 'configuration')
        for (const asked of memory.asked.values())
          if (!asked.isAnswered) noteCommitted(asked, value.index, value.command);
      if (!('id' in value)) return;
      memory.answers.push({ answer: value, ref: fact.ref });
      const asked = memory.asked.get(value.id);
      if (asked !== undefined) noteReasons(asked, fact.node, office.commitIndex, leader);
    },
    handled(handler, leader) {
      const { node, before, after } = handler;
      const { office, memory } = leader;
      const { arrived } = memory;
      memory.arrived = undefined;
      if (after.role !== 'leader' && (arrived !== undefined || before?.role === 'leader'))
        for (const id of office.open.keys()) memory.asked.get(id)?.reasons.add('notLeader');
      const answers = memory.answers.splice(0);
      const isStrict = flawOf === isInaccurate;
      if (arrived !== undefined && before?.role !== 'leader' && after.role !== 'leader' && isStrict) {
        const answer = answers.find((it) => it.answer.id === arrived.request.id)?.answer;
        if (answer?.type !== 'refused' || answer.reason !== 'notLeader')
          return (
            `${node} is a ${after.role}, but does not refuse ` +
            `${describeRequest(arrived.request)} with \`notLeader\`.`
          );
      }
      let isReached = false;
      for (const { answer, ref } of answers) {
        const asked = memory.asked.get(answer.id);
        const word = answer.type === 'changed' ? answer.type : answer.reason;
        if (asked === undefined && !isStrict) continue;
        if (asked === undefined)
          return `${node} answers id ${answer.id} with \`${word}\`, but has received no such request since it booted.`;
        if (after.role !== 'leader') asked.reasons.add('notLeader');
        const flaw = flawOf(answer, asked, handler, leader);
        if (flaw)
          return new Violation(
            { facts: [asked.moment.ref, ref] },
            `${node} answers ${describeRequest(asked.request)} with \`${word}\`. ${flaw}`,
          );
        asked.isAnswered = true;
        isReached ||= word !== 'notLeader';
      }
      return isReached;
    },
  });

export const answersTrue = answerRule(
  {
    id: 'answers-true',
    class: 'safety',
    isGuarantee: true,
    rule:
      'A change that is answered with changed is committed. One that is refused, except with notLeader, has not been ' +
      'appended.',
    source: 'the handout',
    cause: [
      { ...refusedByTimer, saying: ['has appended that change'] },
      { saying: ['has appended that change'], text: 'After appending a change, you can no longer refuse it.' },
      answeredEarly,
    ],
    lecture: 'what-it-does-not-give',
    goal: 'a leader answers a change',
  },
  misleads,
);

export const reasonsAccurate = answerRule(
  {
    id: 'reasons-accurate',
    class: 'convention',
    rule:
      'A request is answered at most once, and the reason for a refusal is accurate. ' +
      'A leader keeps trying a transfer for at least electionTimeoutMin.',
    source: 'the handout',
    cause: [
      { ...stalled, saying: ['should be refused with `invalid`'] },
      {
        saying: ['but does not refuse'],
        text: 'Check your role before anything else, and answer in the same handler.',
      },
      {
        saying: ['The request is valid'],
        text: 'Compare your checks with the table of requests in the specification.',
      },
      {
        saying: ['no such request'],
        text: 'An answer must carry the id of a request that the server has received since it started.',
      },
      { saying: ['already answered'], text: 'The request is not closed when it is answered.' },
      { saying: ['No other request is open'], text: 'Look at what makes the leader busy, and where that is cleared.' },
      refusedByTimer,
    ],
    lecture: 'what-it-does-not-give',
    goal: 'a leader answers a request',
  },
  isInaccurate,
);
