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
