import { expect, test } from 'vitest';
import { type Quorums, quorumLines } from './quorums.ts';
import { widthOf } from './text.ts';

const drawing: Quorums = {
  servers: ['s1', 's2', 's-east', 's4'],
  decisions: [
    {
      text: 's1 commits 3@2',
      carriers: ['s1', 's4'],
      voters: [
        ['s1', 's2'],
        ['s1', 's-east'],
      ],
    },
    { text: 's2 wins term 3', carriers: ['s2', 's-east'], voters: [['s1', 's2', 's-east']] },
  ],
};

test('a joint configuration has a line for each list, and a carrier that is not a voter stands out', () => {
  expect(quorumLines(drawing, { width: 78, unicode: true })).toEqual([
    '                  s1  s2  s-east  s4',
    '① s1 commits 3@2  ●   ○   ·       +   1 of 2',
    '                  ●   ·   ○       +   1 of 2',
    '② s2 wins term 3  ○   ●   ●       ·   2 of 3',
    '● took part  ○ did not  · not a voter',
    '+ took part, but is not a voter',
  ]);
});

test('it fits a narrow terminal without Unicode', () => {
  const lines = quorumLines(drawing, { width: 40, unicode: false });
  expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(40);
  expect(lines.join('')).toMatch(/^[ -~]+$/);
});
