import fc from 'fast-check';
import { expect, test } from 'vitest';
import { testKey } from '#dev/commands';
import { courseOf } from '#dev/tiny-course';
import { canariesIn, leaksIn, substringFilter } from './leaks.ts';

test('the filter passes every substring, so it cannot hide a leak', () => {
  const text = fc.string({ unit: 'binary', maxLength: 60, size: 'max' });
  fc.assert(
    fc.property(text, text, text, (before, piece, after) => {
      expect(substringFilter(before + piece + after)(piece)).toBe(true);
    }),
  );
});

test('the filter rejects a string that only starts like a substring', () => {
  expect(substringFilter('amajorityhaspromisedtoignoreit')('amajorityhasacceptedthevalue')).toBe(false);
});

/** Each has 20 letters, the fewest that count. */
const first = 'Majorities do overlap 1';
const second = 'A term has only a leader 2';
const answerOf = (text: string) => `:::answer\n${text}\n:::`;
const leaksOf = (text: string, files: Record<string, string | Uint8Array>, quoted: string[] = []) =>
  leaksIn(new Map(Object.entries(files)), [{ file: 'notes.md', text, withheld: ['answer'] }], quoted);

test('a leak names the block, and every file that shows a line of it', () => {
  const showing = {
    'a.html': first.toUpperCase().replace('DO', '<em class="x">do</em>&nbsp;&#39;'),
    'b.svg': `<!-- ${first} -->`,
    'c.html': `<img alt="${second}">`,
    'd.html.js': new TextEncoder().encode(`<${first}>`),
  };
  const text = expect.stringContaining(`:::answer in ${Object.keys(showing).join(', ')}. Look for a copy`);
  const source = `${answerOf('No.')}\n${answerOf('Yes.')}\n${answerOf(`${first}\n${second}`)}`;
  expect(leaksOf(source, { ...showing, 'e.html': first.slice(1) })).toEqual([{ file: 'notes.md', line: 7, text }]);
});

test.each([
  ...['$$a + b$$', '$n + 1$', '](notes.md)', '[@raft]', ':lab[04 A]', '<em>', '&amp;', '&#39;'].map((markup) =>
    answerOf(first + markup),
  ),
  ...['12. ', '> 1) ', 'Alt: ', ':::note\n:::\n', 'Write :::\n'].map((start) => answerOf(start + first)),
  `> 1. :::: answer\n${first}`,
])('the answer in %j is recognised', (source) => {
  expect(leaksOf(source, { 'a.html': first })).toHaveLength(1);
});

test('a line that is short or public is no leak, but a whole answer of 40 letters is', () => {
  const isLeak = (answer: string, rest = '', page = answer, quoted: string[] = []) =>
    leaksOf(`${answerOf(answer)}\n${rest}`, { 'a.html': page }, quoted).length > 0;
  const both = `${first}\n${second}`;
  expect([isLeak(first.slice(1)), isLeak('多数派都相交'), isLeak('两多数派都相交')]).toEqual([false, false, true]);
  expect([isLeak(first, first.replace('do', '<b>do</b>')), isLeak(first, '', first, [`<${first}>`])]).toEqual([
    false,
    false,
  ]);
  expect([isLeak(both, both), isLeak(both.slice(1), both), isLeak(both, both, first)]).toEqual([true, false, false]);
  const pieces = `So<br>${first}<br>${second}<br>then`;
  expect([isLeak(pieces, pieces), isLeak(pieces, pieces, both), isLeak('word<br>'.repeat(10))]).toEqual([
    true,
    false,
    false,
  ]);
  expect(isLeak(`\`\`\`text\n${both}\n\`\`\``, both, both)).toBe(true);
});

test('both the pages and the code behind them are searched for the course key', () => {
  const built = { files: new Map([['a.html', testKey]]), code: new Map([['b.js', testKey]]) };
  expect(canariesIn(built, [testKey], courseOf({})).join()).toMatch(/a\.html.*course key.*b\.js.*course key/);
});

test('formulas and lists on several lines do not hide a whole answer, and neither does an attribute', () => {
  const answer = `1. ${first}\n$$\na + b\n$$\n2. ${second}`;
  expect(leaksOf(`${answerOf(answer)}\n${answer}`, { 'a.html': first + second })).toHaveLength(1);
  const sentence = 'There are 12. Majorities overlap';
  expect(leaksOf(answerOf(sentence), { 'a.html': `<img alt="${sentence}">` })).toHaveLength(1);
});
