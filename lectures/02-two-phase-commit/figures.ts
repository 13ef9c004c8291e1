import { type Figure, figure, filters, script } from '#figure';
import * as lab from '#lab/02-two-phase-commit';

const { ask, crashInside, restart, wait } = script;

/** Shows the last log record, and the balance of the account used in the transfers. */
const state: Figure['state'] = ({ node, status, log }) => {
  const last = log('tx').at(-1);
  return { log: last?.outcome ?? last?.kind ?? [], [`${node}.a`]: status.balances?.[`${node}.a`] };
};

/** Omits the id of t1, which most figures are about. */
const label: Figure['label'] = ({ type, tx, vote, outcome }) => {
  const isOutput = type === 'outcome' || type === 'decided';
  return [!isOutput && type, tx !== 't1' && tx, vote ?? outcome].filter(Boolean).join(' ');
};

const bank = { lab: '02', test: 'gentle-crashes', state, label } as const;
const t1 = lab.begins('t1', lab.transfer(30, 'p1.a', 'p2.a'));

export const halfWritten = figure({
  lab: '02',
  variant: 'differing-is-good',
  properties: [lab.stableValue],
  world: { nodes: [lab.storage({ pairs: 1 }, 500)], network: { delay: 1 }, until: 50 },
  script: [
    lab.roundTrip(lab.put('r1', 0, 'old')),
    wait(5),
    crashInside('d1', 1, 'old'),
    ask('d1', lab.put('r2', 0, 'new')),
    wait(5),
    restart('d1'),
    wait(5),
    lab.roundTrip(lab.get('r3', 0)),
    wait(5),
    lab.decay(0, 0),
    wait(5),
    lab.roundTrip(lab.get('r4', 0)),
  ],
  state: () => ({}),
  label: ({ type, data }) => [type, data].filter(Boolean).join(' '),
  breaks: 'stable-value',
  marks: [
    'd1 is asked put … puts 0/0 = new; crashes',
    'd1 is asked get … data=new',
    'd1: 0/0 decays',
    'd1 is asked get … data=old',
  ],
  never: ['… puts 1/0 = new'],
});

export const transfer = figure({
  ...bank,
  world: lab.calm(2, 6),
  script: [t1],
  marks: [
    'p1 receives prepare … kind:prepared … vote=yes … p1.a:100',
    'c receives vote … kind:commit … sends decision',
    'p1 receives decision … kind:outcome … sends acknowledge … p1.a:70',
    'c receives acknowledge … kind:end',
  ],
});

export const doubledVote = figure({
  ...bank,
  variant: 'votes-by-message',
  world: lab.calm(2, 4, {
    network: {
      delay: lab.brisk,
      filters: [filters.drop({ to: 'p1', type: 'prepare' }), filters.duplicate({ from: 'p2', type: 'vote' }, 3)],
    },
  }),
  script: [t1],
  breaks: 'ac3-all-voted-yes',
  marks: [
    'c is asked begin … to p1 (dropped)',
    'c receives vote … from p2',
    'c receives vote … from p2 … outcome=commit',
    'p2 receives decision … p2.a:130',
  ],
  never: ['p1 receives'],
});

export const lazyDecision = figure({
  ...bank,
  variant: 'commit-record-lazy',
  world: lab.calm(2, 8, {
    network: {
      delay: lab.brisk,
      filters: [filters.drop({ to: 'p2', type: 'decision' }), filters.drop({ from: 'p2', to: 'p1' })],
    },
    faults: [{ kind: 'crash', node: 'c', at: 30, restartAfter: 10 }],
  }),
  script: [t1],
  breaks: 'ac1-agreement',
  from: 'c receives vote … kind:commit',
  hide: ['p1: timer'],
  marks: [
    'c receives vote … kind:commit … (lazily)',
    'p1 receives decision … p1.a:70',
    'c crashes',
    'c receives inquire … outcome=abort',
    'p2 receives answer … t1:aborted … p2.a:100',
  ],
});

export const lockSurvives = figure({
  ...bank,
  world: lab.calm(1, 9, {
    faults: [{ kind: 'crash', node: 'p1', at: 20, restartAfter: 10 }],
    requests: [{ at: 31, node: 'c', request: lab.begin('t2', { p1: [lab.add('p1.a', -90)] }) }],
  }),
  script: [lab.begins('t1', { p1: [lab.add('p1.a', -30), lab.add('p1.b', 30)] })],
  state: ({ status }) => ({ locks: status.locks }),
  hide: ['c receives acknowledge'],
  marks: [
    'p1 crashes',
    'p1 restarts … t1:prepared … locks={p1.a:t1,p1.b:t1}',
    'p1 receives prepare(tx=t2 … vote=no',
    'c: timer … outcome=commit) to p1',
    'p1 receives decision … p1.a:70 … locks={}',
  ],
});

export const blocked = figure({
  ...bank,
  world: lab.calm(3, 12, {
    network: { delay: lab.brisk, filters: [filters.drop({ to: ['p2', 'p3'], type: 'decision' })] },
    faults: [
      { kind: 'crash', node: 'c', at: 20 },
      { kind: 'crash', node: 'p1', at: 30, restartAfter: 50 },
    ],
  }),
  script: [lab.begins('t1', lab.transfer(30, 'p1.a', 'p2.a', 'p3.a'))],
  state: () => ({}),
  from: 'c receives vote … kind:commit',
  hide: ['… is lost', 'p3: timer', '… receives inquire(tx=t1) from p3', 'p3 receives answer'],
  marks: [
    'c crashes',
    'p1 crashes',
    'p2 receives answer … outcome=uncertain',
    'p1 restarts … t1:committed',
    'p2 receives answer … from p1 … t1:committed',
  ],
  never: ['c restarts'],
});

export const guess = figure({
  ...bank,
  variant: 'aborts-when-in-doubt-for-long',
  world: lab.calm(2, 10, { faults: [{ kind: 'partition', at: 20, for: 80, sides: [['c', 'p1'], ['p2']] }] }),
  script: [t1],
  breaks: 'ac1-agreement',
  hide: ['p1: timer', 'c: timer', '… receives acknowledge', '… is lost'],
  from: 'p1 receives prepare',
  marks: [
    'p2 receives prepare … vote=yes',
    'p1 receives decision … p1.a:70',
    'p2: timer … sends inquire',
    'p2: timer … t1:aborted … p2.a:100',
  ],
});

export const forgetsEarly = figure({
  ...bank,
  variant: 'forgets-at-first-acknowledgement',
  world: lab.calm(2, 8, {
    network: {
      delay: lab.brisk,
      filters: [filters.drop({ to: 'p2', type: 'decision' }), filters.drop({ from: 'p2', to: 'p1' })],
    },
  }),
  script: [t1],
  breaks: 'ac1-agreement',
  from: 'c receives vote … kind:commit',
  hide: ['p1: timer'],
  marks: [
    'c receives vote … kind:commit … to p2 (dropped)',
    'c receives acknowledge … from p1 … kind:end',
    'c receives inquire … outcome=abort',
    'p2 receives answer … t1:aborted',
  ],
  never: ['… crashes'],
});
