import fc from 'fast-check';
import { expect, test } from 'vitest';
import { hintsOfStep, lessonFor, parseLesson } from './lesson.ts';

const markdown = `# Lab

## Why

Because.

## Part A ★ · Votes

About votes.

### A1 · Vote

Vote once.

\`\`\`
## not a heading
\`\`\`

**Uses:** \`vote\`,
\`this.send\`

**Common mistakes**

- **Voting
  twice.** Two win.
  That is bad.
- **Not voting.** Nobody wins.

Try it.

<details>
<summary>Hint: A field</summary>

- Remember it.

</details>

### A2 · Count

Count them.

## When you are done

Rest.
`;

test.each(['\n', '\r\n'])('a lesson is split into its parts and steps, with the line ending %j', (ending) => {
  expect(parseLesson(markdown.replaceAll('\n', ending), 'page')).toEqual({
    introduction: '# Lab\n\n## Why\n\nBecause.',
    parts: [{ id: 'A', title: 'Votes', introduction: 'About votes.' }],
    steps: [
      {
        id: 'A1',
        title: 'Vote',
        text: 'Vote once.\n\n```\n## not a heading\n```\n\nTry it.',
        uses: ['vote', 'this.send'],
        mistakes: [
          { title: 'Voting twice', text: 'Two win.\nThat is bad.' },
          { title: 'Not voting', text: 'Nobody wins.' },
        ],
        hints: [{ title: 'A field', text: '- Remember it.' }],
      },
      { id: 'A2', title: 'Count', text: 'Count them.', uses: [], mistakes: [], hints: [] },
    ],
    ending: '## When you are done\n\nRest.',
  });
});

test('each reader sees the common text and their own passages, in order, and nothing else', () => {
  const gap = fc.constantFrom(' ', '\n', '\n\n');
  const passage = fc.record({ reader: fc.constantFrom('both', 'page', 'terminal'), inside: gap, after: gap });
  fc.assert(
    fc.property(fc.array(passage), fc.constantFrom('page', 'terminal'), (passages, wanted) => {
      const pieces = passages.map(({ reader, inside, after }, n) => {
        const text = `${inside}w${n}${inside}`;
        const forms = {
          both: text,
          page: `<!-- page:${text}-->`,
          terminal: `<!-- terminal -->${text}<!-- /terminal -->`,
        };
        return forms[reader] + after;
      });
      expect(lessonFor(pieces.join(''), wanted).match(/\S+/g) ?? []).toEqual(
        passages.flatMap(({ reader }, n) => (reader === 'both' || reader === wanted ? `w${n}` : [])),
      );
    }),
  );
});

test('a marker on its own line does not split a paragraph', () => {
  const text = 'One\n<!-- terminal -->\ntwo\n<!-- /terminal -->\n<!-- page: 2 -->\nthree';
  expect([lessonFor(text, 'terminal'), lessonFor(text, 'page')]).toEqual(['One\ntwo\nthree', 'One\n2\nthree']);
});

test.each([
  [undefined, 'a b'],
  ['b', 'b a'],
  ['slip', 'slip a b'],
])('the hints for a check about %s are %s', (about, titles) => {
  const step = { mistakes: [{ title: 'slip' }], hints: [{ title: 'a' }, { title: 'b' }] };
  expect(hintsOfStep(step, about).map(({ title }) => title)).toEqual(titles.split(' '));
});

test('whatever is commented out is left out, but code may show a comment', () => {
  const code = 'Write `<!--` and `-->`.\n\n```html\n<!-- shown -->\n```';
  const lesson = `## Part A · Ask\n\n### A1 · Ask\n\n${code}\n\n`;
  const hint = '<details>\n<summary>Hint: Old</summary>\n\n```\nold\n```\n\n</details>';
  const parsed = parseLesson(`${lesson}<!--\n${hint}\n\n## Part B · Old\n<!-- page: Old. -->\n-->\n`, 'page');
  expect(parsed).toEqual(parseLesson(lesson, 'page'));
  expect(parsed.steps[0]?.text).toBe(code);
});
