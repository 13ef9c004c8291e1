/** One server among played peers: from each state, every short sequence of moves, and every move that is kept up. */
import { type Fault, type PlannedWorld, repeated, sequencesOf, type Test } from '#course';
import * as raft from '#lab/05-raft-election';
import { inAnyRun, optionRules } from '../storms/played.ts';
import { answers, asksForPreVote, asksForVote, copies, leads, type Move, PEERS, playMoves } from './moves.ts';

/** In ms. The timeout is fixed, and the gap between two steps exceeds the rules' tolerance, so a wrong reset shows. */
const TIMEOUT = 200;
const GAP = 40;

const timeout = { name: 'a timeout passes' } as const;
const restart = { name: 's1 restarts' } as const;
type Step = Move | typeof timeout | typeof restart;

const p1Agrees = answers('p1 says yes', ['p1']);
const p2Agrees = answers('p2 says yes', ['p2']);
const bothAgree = answers('p1 and p2 say yes', ['p1', 'p2']);

const terms = ['an older term', 'the same term', 'a newer term'] as const;

const steps: Step[] = [
  ...terms.flatMap((term) => [asksForVote('p3', term), leads(term)]),
  p1Agrees,
  answers('p1 says no', ['p1'], { isWilling: false }),
  answers('p1 answers from a newer term', ['p1'], { ahead: 1 }),
  answers('p1 answers its first request', ['p1'], { nth: 0 }),
  copies,
  timeout,
  restart,
];
const preVotes = terms.map((term) => asksForPreVote('p3', term));

interface Switches {
  readonly preVote?: boolean;
  readonly checkQuorum?: boolean;
}

/** The steps that lead to each state. A candidate or pre-candidate is one vote short of a majority. */
function stepsTo({ preVote = false }: Switches) {
  const candidate = [timeout, ...(preVote ? [bothAgree] : []), p2Agrees];
  return {
    'has just booted': [],
    'has voted for p3': [asksForVote('p3', 'a newer term')],
    'follows p4': [leads('a newer term')],
    'is a pre-candidate': [timeout, p2Agrees],
    'is a candidate': candidate,
    leads: [...candidate, p1Agrees],
  };
}
type State = keyof ReturnType<typeof stepsTo>;

const states: State[] = ['has just booted', 'has voted for p3', 'follows p4', 'is a candidate', 'leads'];
const allStates: State[] = [...states, 'is a pre-candidate'];

/** These show whom s1 has voted for, when its timer ends, and whether it has kept votes from an earlier election. */
const probes = [asksForVote('p4', 'the same term'), timeout, p1Agrees, p2Agrees];

function world(
  state: State,
  swept: readonly Step[],
  setup: Switches = {},
  logs = { log: [0].slice(1), rivalLog: [0].slice(1) },
): PlannedWorld {
  const moves: { at: number; move: Move }[] = [];
  const faults: Fault[] = [];
  let at = GAP;
  for (const step of [...stepsTo(setup)[state], ...swept, ...probes]) {
    if ('sends' in step) moves.push({ at, move: step });
    if (step === restart) faults.push({ kind: 'crash', node: 's1', at, restartAfter: 1 });
    at += step === timeout ? TIMEOUT + GAP : GAP;
  }
  const setting = { term: 5, ...logs };
  const own = raft.server('s1', { ...raft.timeout(TIMEOUT), heartbeatInterval: GAP, ...setup, term: 5, log: logs.log });
  // The shrinker keeps the nodes that options name. A smaller cluster would have other majorities.
  const peers = PEERS.map((id) => ({ id, role: 'played', options: { peers: ['s1', ...PEERS] } }));
  return { ...raft.calm([own, ...peers], at + 2 * GAP, { faults }), workload: playMoves(setting, moves) };
}

/** The second is for longer than a leader may go without answers. */
const REPETITIONS = [1, 12];
const lasting = [...steps.filter((it) => it !== copies), bothAgree];

const switches = [
  { name: 'preVote', preVote: true, checkQuorum: false },
  { name: 'checkQuorum', preVote: false, checkQuorum: true },
  { name: 'preVote and checkQuorum', preVote: true, checkQuorum: true },
];
const switchesOf = ({ preVote, checkQuorum }: Required<Switches>) => ({ preVote, checkQuorum });

const LOG = [1, 2, 2];
const rivalLogs = [[], [1, 1], [1, 1, 1], [1, 1, 1, 1], [1, 2], LOG, [1, 2, 2, 2], [1, 3], [1, 3, 3], [1, 3, 3, 3]];

export const playedSweeps: readonly Test[] = [
  raft.partA.sweep({
    id: 'two-steps',
    title: 'in each state, a server meets every sequence of two messages, timeouts and restarts',
    properties: raft.voteRules,
    dimensions: { s1: states, steps: sequencesOf(steps, 2, 2) },
    world: ({ s1, steps }) => world(s1, steps),
  }),

  raft.partB.sweep({
    id: 'repeated-step',
    title: 'in each state, the same thing happens to a server once, or again and again',
    properties: inAnyRun,
    dimensions: { s1: states, step: lasting, times: REPETITIONS },
    world: ({ s1, step, times }) => world(s1, repeated(step, { times })),
  }),

  raft.partC.sweep({
    id: 'rival-logs',
    title: `in each state, a server whose entries have terms ${LOG.join(' ')} is asked by a candidate with each kind of log`,
    properties: inAnyRun,
    dimensions: {
      s1: states,
      step: terms.map((term) => asksForVote('p3', term)),
      'terms of its entries': rivalLogs.map((log) => ({ name: log.join(' ') || 'none', log })),
    },
    world: (it) => world(it.s1, [it.step], {}, { log: LOG, rivalLog: it['terms of its entries'].log }),
  }),

  raft.partD.sweep({
    id: 'repeated-step-options',
    title: 'the same thing happens to a server once, or again and again; with preVote, checkQuorum or both',
    properties: [...optionRules, ...inAnyRun],
    dimensions: { options: switches, s1: allStates, step: [...lasting, ...preVotes], times: REPETITIONS },
    skips: ({ options, s1, step }) =>
      !options.preVote && (s1 === 'is a pre-candidate' || preVotes.some((it) => it === step)),
    world: ({ options, s1, step, times }) => world(s1, repeated(step, { times }), switchesOf(options)),
  }),

  raft.partD.sweep({
    id: 'two-steps-options',
    title: 'a pre-candidate, and a follower that sticks with its leader, meet every sequence of two steps',
    properties: [...optionRules, ...inAnyRun],
    dimensions: {
      s1: ['is a pre-candidate', 'follows p4'] as const,
      steps: sequencesOf([...steps, ...preVotes], 2, 2),
    },
    world: ({ s1, steps }) => world(s1, steps, { preVote: true, checkQuorum: true }),
  }),
];
