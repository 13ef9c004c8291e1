import { expect, test } from 'vitest';
import { refOf } from '../../engine/trace/events.ts';
import type { Counterexample } from '../../grading/judge/report.ts';
import { withoutRun } from '../../grading/judge/runs/counterexample.ts';
import { causeLines, recordedCauses, renderCauses } from './causes.ts';

const linesOf = (label: string, shown: Partial<Counterexample>) =>
  causeLines(label, { because: 'In the long run.', counterexample: { ...withoutRun('a votes twice.'), ...shown } });

test('a program has a line for the violation that is shown, for its data, and for its cause', () => {
  const subject = {
    kind: 'send',
    node: 'a',
    ref: refOf(12, 1),
    path: ['term'],
    value: 3,
    expected: { above: 3 },
  } as const;
  const violation = { rule: 'one-vote', nodes: ['a'], effects: [], subject };
  expect(linesOf('variant twice', { violation, cause: 'It forgets.' })).toEqual([
    'variant twice | violation: a votes twice.',
    'variant twice | data: one-vote; blames a; send.term in #12 is 3; expected {"above":3}',
    'variant twice | cause: It forgets.',
  ]);
});

test('the data of a wait says what was absent, and when', () => {
  const absent = { kind: 'send', nodes: ['a'], types: ['vote'], to: ['b', 'c'], due: { from: 2, to: 9 } } as const;
  expect(
    linesOf('variant mute', { violation: { rule: 'votes', nodes: [...'abcdefgh'], effects: [], absent } })[1],
  ).toBe('variant mute | data: votes; blames a, b, c, d, e, f and 2 more; no send vote to b or c at a in #2 to #9');
});

test('the lines of one program can be read back, whatever its sentences contain', () => {
  const lines = linesOf('variant a', { cause: 'The key is "\n\ud800".' });
  const file = renderCauses('03-tiny', [...linesOf('variant a-b', {}), ...lines]);
  expect(recordedCauses(Buffer.from(file).toString(), 'variant a')).toEqual(lines);
});
