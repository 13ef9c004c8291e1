/** The challenges of `lockstep play 09`. */

import { type Challenge, type StageDescription, typed, Violation } from '#course';
import type { FileMessage, Of } from '../messages.ts';
import * as lab from './index.ts';
import { showEntries } from './picture.ts';
import { stage } from './stage.ts';

const { get, put } = lab;

export const aboveServices = {
  rows: [
    ['t1', 't2'],
    ['gfs', 'chubby'],
  ],
};

/** Linearizability for just the challenge's put and get, so that a win is explained in plain words. */
const putIsSeen = typed<lab.TabletTypes>().property<{ isAcknowledged: boolean; isGetLater: boolean }>({
  id: 'put-is-seen',
  class: 'safety',
  rule: 'A get sees a put that was acknowledged before the get began.',
  source: 'Bigtable §5.2, §5.3',
  cause: 'The new server read the log while the old one could still append to it.',
  lecture: '09b-chubby-and-bigtable/notes.md#bigtable',
  kind: 'always',
  goal: 'a get follows an acknowledged put',
  exercised: ({ isGetLater }) => isGetLater,
  initial: () => ({ isAcknowledged: false, isGetLater: false }),
  on: {
    request: (state, { request }) => (request.type === 'get' ? { ...state, isGetLater: state.isAcknowledged } : state),
    output(state, { node, value: answer, ref }) {
      if (answer.type === 'ok') return { ...state, isAcknowledged: true };
      if (answer.type !== 'row' || answer.cells.length > 0 || !state.isGetLater) return state;
      return new Violation(
        { facts: [ref], subject: { kind: 'output', path: ['cells'], expected: { isNot: [] } } },
        `The put was acknowledged, but a later get at ${node} found the row empty.`,
      );
    },
  },
});

const putIsTakenOver = typed<lab.TabletTypes>().milestone({
  what: 't2 can still take over, and serve what was put at t1',
  facts: [{ output: ({ node, value }) => node === 't2' && value.type === 'row' && value.cells.length > 0 }],
});

const takeover = lab.smallTablet({ t1: [put('a', 'x')], t2: [get('a')] }, { t1: 1, t2: 1 });

/** This program names each call to the file system in its `id`, so the replies can say more than in the lab. */
function replyWords({ id, error, records }: Of<FileMessage, 'reply'>): string | undefined {
  if (id === 'put') return error === null ? 'Appended' : 'Append refused';
  if (id === 'fence') return error === null ? 'The fence is up' : 'Fence refused';
  if (id === 'log') return records.length === 0 ? 'The log is empty' : `Log has ${showEntries(records)}`;
  return error === 'missing' ? 'No manifest yet' : undefined;
}

const takeoverStage: StageDescription<lab.TabletTypes> = {
  message: (message) => (message.type === 'reply' ? replyWords(message) : undefined) ?? stage.message?.(message),
  // Only Chubby has a timer.
  timer: () => 'Expire the lock',
  output(output) {
    if (output.type === 'ok') return 'put acknowledged';
    if (output.type !== 'row') return stage.output?.(output);
    return `get found ${output.cells.map(([, value]) => value).join() || 'nothing'}`;
  },
};

export const challenges: Challenge[] = [
  {
    id: 'lost-in-takeover',
    title: 'Lose an acknowledged write',
    twist: 'A new server reads the log before it fences off the old one.',
    difficulty: 5,
    objective: 'Get a put acknowledged by t1, and then send t2 a get that misses it.',
    task:
      'The servers t1 and t2 compete for a lock at chubby. The holder serves a table, and appends each put to a log ' +
      'in the file system, gfs. Chubby’s timer takes the lock away. A new holder reads the log, and puts up a fence, ' +
      'after which gfs refuses the old holder’s appends. These servers put up the fence only after reading.',
    hints: [
      't1’s append can still be on its way when t1 loses the lock.',
      'Hold back t2’s request for the lock. Let t1 load the table, send it the put, and hold back its append too. ' +
        'Then fire Chubby’s timer.',
      'Let t2 take the lock. Deliver t1’s append after t2 has read the log, but before its fence. Send the get last.',
    ],
    limits: 'one request for the lock by each server, t1’s first, no keep-alives, and no refused put or get',
    headline: 'A get misses an acknowledged put',
    moral:
      't1 had lost its lock, but its append reached the log after t2 had read it, and before the fence. So t1 ' +
      'acknowledged a write that t2 never saw.',
    fix:
      'A successor must put up the fence first, and only then read the log. A late append is then either read or ' +
      'refused.',
    protocol: lab.partC.protocol,
    step: 'C2',
    variant: 'fence-after-reading',
    repair: {
      runsOn: 't1 and t2',
      question:
        't1’s append reached the log after t2 had read it, and before t2’s fence. In which order must a new holder ' +
        'take these three steps?',
      reference: "this.run('fence', 'read', 'serve');",
      stillWorks: [putIsTakenOver],
    },
    ...takeover,
    nodes: takeover.nodes.map((node) => ({ ...node, options: { ...Object(node.options), tablet: 'left' } })),
    layout: aboveServices,
    stage: takeoverStage,
    goal: putIsSeen,
  },
];
