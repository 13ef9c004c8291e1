/** One server among played peers: in each state, it meets every step, every kind of log and every late answer. */
import { type Fault, type PlannedWorld, repeated, sequencesOf, type Test } from '#course';
import * as raft from '#lab/05-raft-election';
import { inAnyRun, optionRules } from '../storms/played.ts';
import {
  answers,
  answersAll,
  asksForPreVote,
  asksForVote,
  atOnce,
  FIRST_TERM,
  type Logs,
  leads,
  type Move,
  PEERS,
  playMoves,
} from './moves.ts';

/** In ms. The timeout is fixed, and the gap between two steps exceeds the rules' tolerance, so a wrong reset shows. */
const TIMEOUT = 190;
const GAP = 40;
/** A heartbeat interval that saves events, for the sweeps that are not about timers. */
const LONG_INTERVAL = 60;

const timeout = { name: 'a timeout passes' } as const;
const restart = { name: 's1 restarts' } as const;
type Step = Move | typeof timeout | typeof restart;

function world(steps: readonly Step[], setup: raft.Setup, logs: Logs = { log: [], rivalLog: [] }): PlannedWorld {
  const moves: { at: number; move: Move }[] = [];
  const faults: Fault[] = [];
  let at = GAP;
  for (const step of steps) {
    if ('sends' in step) moves.push({ at, move: step });
    if (step === restart) faults.push({ kind: 'crash', node: 's1', at, restartAfter: 1 });
    at += step === timeout ? TIMEOUT + GAP : GAP;
  }
  const stored = { term: FIRST_TERM, log: logs.log };
  const own = raft.server('s1', { ...raft.timeout(TIMEOUT), heartbeatInterval: GAP, ...stored, ...setup });
  // The shrinker keeps the nodes that options name. A smaller cluster would have other majorities.
  const peers = PEERS.map((id) => ({ id, role: 'played', options: { peers: ['s1', ...PEERS] } }));
  return { ...raft.calm([own, ...peers], at + GAP, { faults }), workload: playMoves(logs, moves) };
}

// ── Steps and states ────────────────────────────────────────────────────────────────────────────────────────────────

const p1Agrees = answers('p1 says yes', ['p1']);
const p2Agrees = answers('p2 says yes', ['p2']);
const bothAgree = answers('p1 and p2 say yes', ['p1', 'p2']);

const terms = ['an older term', 'the same term', 'a newer term'] as const;

const steps: Step[] = [
  ...terms.flatMap((term) => [asksForVote('p4', term), leads(term)]),
  p1Agrees,
  answers('p1 says no if it may', ['p1'], { isWilling: false }),
  answers('p1 answers from a newer term', ['p1'], { isAhead: true }),
  timeout,
  restart,
];
const preVotes = terms.map((term) => asksForPreVote('p4', term));

/** The steps that lead to each state. A candidate or pre-candidate is one vote short of a majority. */
function stepsTo({ preVote = false }: raft.Setup) {
  const voted = [asksForVote('p4', 'a newer term')];
  const standing = [timeout, ...(preVote ? [bothAgree] : [])];
  const candidate = [...standing, p2Agrees];
  const leader = [...candidate, p1Agrees];
  return {
    'follower that has voted': voted,
    'follower of p4': [leads('a newer term')],
    'pre-candidate': [...voted, timeout, p2Agrees],
    'pre-candidate that has given up': [timeout, leads('the same term')],
    candidate,
    'candidate that has timed out': [...standing, timeout],
    leader,
    'deposed leader': [...leader, leads('a much newer term')],
    'leader without answers for a timeout': [...leader, timeout],
    'leader without answers for two timeouts': [...leader, timeout, timeout],
  };
}
type State = keyof ReturnType<typeof stepsTo>;

const roles: State[] = ['follower that has voted', 'pre-candidate', 'candidate', 'leader'];

/** These show whom s1 has voted for, when its timer ends, and whether it has kept votes from an earlier election. */
const probes = [asksForVote('p3', 'the same term'), timeout, p1Agrees];

/** What may go on for long: one step, answers from a majority, or a candidate that competes with a leader. */
const lasting = [
  ...steps.map((step) => [step]),
  [bothAgree],
  [leads('the same term'), asksForVote('p3', 'a newer term')],
];

/** For longer than a leader may go without answers. */
const keptUp = (some: readonly Step[]) =>
  repeated(some, { times: some.includes(timeout) ? 2 : 12 / some.length }).flat();

export const bothOptions = { preVote: true, checkQuorum: true };
const withOptions = [...optionRules, ...inAnyRun];

const answersFromAhead = [
  answers('p2 answers the first preVote', ['p2'], { to: 'preVote', nth: 0, isAhead: true }),
  ...(['preVote', 'requestVote', 'appendEntries'] as const).map((to) =>
    answers(`p2 answers the latest ${to}`, ['p2'], { to, isAhead: true }),
  ),
];

/** Only the last of these may change the role of s1, so all find it in the same one. */
const rivalAsks = [
  atOnce([...terms.map((term) => asksForPreVote('p3', term)), asksForVote('p3', 'an older term')]),
  asksForVote('p3', 'the same term'),
  asksForVote('p3', 'a newer term'),
];

/** A log of this length, whose entries all have this term. */
const logOf = (length: number, term: number) => repeated(term, { times: length });

export const playedSweeps: readonly Test[] = [
  raft.partC.sweep({
    id: 'longest-logs',
    title: 'a server whose log is almost as long as it may be is asked for its vote by a candidate with a similar one',
    properties: inAnyRun,
    dimensions: { 'p3’s length minus that of s1': [-1, 0, 1], 'p3’s last term minus that of s1': [-1, 0, 1] },
    world(it) {
      const length = raft.promises.entries.to - 1;
      const rivalLog = logOf(length + it['p3’s length minus that of s1'], 2 + it['p3’s last term minus that of s1']);
      return world([asksForVote('p3', 'a newer term')], {}, { log: logOf(length, 2), rivalLog });
    },
  }),

  raft.partD.sweep({
    id: 'again-and-again',
    title: 'in each state, the same thing happens to a server again and again; with preVote, checkQuorum or both',
    properties: withOptions,
    dimensions: {
      preVote: [false, true],
      checkQuorum: [false, true],
      'state of s1': [...roles, 'follower of p4', 'deposed leader'] as State[],
      'repeated steps': [...lasting, ...preVotes.map((step) => [step])],
    },
    skips: ({ preVote, checkQuorum, 'state of s1': state, 'repeated steps': [step] }) =>
      !preVote && (!checkQuorum || state === 'pre-candidate' || preVotes.some((it) => it === step)),
    world: ({ 'state of s1': state, 'repeated steps': some, ...setup }) =>
      world([...stepsTo(setup)[state], ...keptUp(some), ...probes], setup),
  }),

  raft.partD.sweep({
    id: 'two-steps',
    title: 'a pre-candidate that has voted for p4 meets every sequence of two messages, timeouts and restarts',
    properties: withOptions,
    dimensions: { steps: sequencesOf([...steps, ...preVotes], 2, 2) },
    world: ({ steps }) => world([...stepsTo(bothOptions)['pre-candidate'], ...steps], bothOptions),
  }),

  raft.partD.sweep({
    id: 'rival-logs',
    title: 'in each role, a server is asked for pre-votes and votes by a candidate with each kind of log',
    properties: withOptions,
    dimensions: {
      'state of s1': roles,
      // One less than 10 has fewer digits.
      'length of its log': [2, 10],
      'its last term': [2, 10],
      'p3’s length minus that of s1': [-1, 0, 1, 100],
      'p3’s last term minus that of s1': [-1, 0, 1],
      checkQuorum: [false, true],
    },
    world({ 'state of s1': state, 'length of its log': length, 'its last term': term, checkQuorum, ...rival }) {
      const setup = { preVote: true, checkQuorum, heartbeatInterval: LONG_INTERVAL };
      const rivalLog = logOf(
        length + rival['p3’s length minus that of s1'],
        term + rival['p3’s last term minus that of s1'],
      );
      return world([...stepsTo(setup)[state], ...rivalAsks], setup, { log: logOf(length, term), rivalLog });
    },
  }),

  raft.partD.sweep({
    id: 'late-answers',
    title: 'twice over, a former leader gets answers to all its old requests, and then one from a newer term',
    properties: withOptions,
    dimensions: {
      'state of s1': [
        'pre-candidate',
        'pre-candidate that has given up',
        'candidate',
        'candidate that has timed out',
        'leader',
        'leader without answers for a timeout',
        'leader without answers for two timeouts',
      ] as State[],
      'answers from a newer term': sequencesOf(answersFromAhead, 2, 2),
    },
    world(it) {
      const setup = { ...bothOptions, heartbeatInterval: LONG_INTERVAL };
      const to = stepsTo(setup);
      const rounds = it['answers from a newer term'].flatMap((last) => [
        ...to[it['state of s1']],
        answersAll('p2'),
        last,
      ]);
      return world([...to['deposed leader'], ...rounds], setup);
    },
  }),
];
