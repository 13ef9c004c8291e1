import { expect, test } from 'vitest';
import { figures, given, notes, slides, smallCourse, withChallenge, writtenDeck } from './course.fixture.ts';
import type { Edition } from './edition.ts';
import { Publisher } from './publisher.ts';
import type { Built } from './site-build.ts';

const students: Edition = { readers: 'students', day: '2027-01-01' };
const ANSWER = 'Because a slow process looks exactly like one that has crashed.';
const boxes = [
  ':::algorithm Monitor\n```pseudocode\non silence: SUSPECT\n```\n```pseudocode\non heartbeat: TRUST\n```\n:::',
  `:::exercise Why\nQUESTION\n\n:::answer\n${ANSWER}\n:::\n:::`,
  ':::instructor\n:::theorem Private\nFor the exam.\n:::\n:::',
];
const longerNotes = [given[notes], ...boxes].join('\n\n');

const build = (deck: string, files = {}) =>
  new Publisher(smallCourse({ [notes]: longerNotes, [slides]: deck, ...files }).root).build(students);
const deckOf = ({ files }: Built) => String(files.get('11-heartbeats/slides.html'));

test("the guide's slides replace the derived ones, and have speaker notes", async () => {
  const site = await build(writtenDeck);
  expect(site.problems).toEqual([]);
  expect(deckOf(site).match(/(?<=<h2>)[^<]*/g)).toEqual([
    'Silence proves nothing',
    'How to read a run',
    'The worker pauses',
  ]);
  expect(deckOf(site)).toContain('<aside class="notes"><p>Ask for three reasons');
});

test('a slide includes one block of an algorithm, with its number in the notes', async () => {
  const deck = deckOf(await build('## A\n\n::include algorithm Monitor #2\n\nSee :exercise[Why].'));
  expect(deck).toContain('Algorithm\u00a011.1 · Monitor (2/2)');
  expect(deck).toContain('<span class="hljs-keyword">on</span> heartbeat: TRUST');
  expect(deck).not.toContain('SUSPECT');
  expect(deck).toContain('<a href="index.html#exercise-why">Exercise\u00a011.1</a>');
});

test('an incorrect program is labelled in the notes and on its slide', async () => {
  const labelled = ({ files }: Built) =>
    [...files].flatMap(([path, it]) => (String(it).includes('>Incorrect program<') ? path : []));
  const incorrect = { [figures]: given[figures].replace('seed: 1', 'isIncorrect: true') };
  expect(labelled(await build(writtenDeck))).toEqual([]);
  expect(labelled(await build(writtenDeck, incorrect))).toEqual([
    '11-heartbeats/index.html',
    '11-heartbeats/slides.html',
  ]);
});

test.each([
  ['# Title', 1, 'not on any slide'],
  ['## A\n\n:::notes\nb\n:::', 1, 'nothing to show'],
  ['## A\n\n:::reveal\n:::notes\nb\n:::\n:::', 4, 'cannot be inside another block'],
  ['## A\n\n::include algorithm Monitr', 3, 'Did you mean "algorithm Monitor"?'],
  ['## A\n\n::include algorithm Monitor #3', 3, 'it has 2'],
  ['## A\n\n::include theorem Private', 3, 'shows no "theorem Private"'],
  ['## A\n\n:::theorem B\nc\n:::', 3, 'Put this theorem in the notes'],
  ['## A\n\n:::figure other\nb\n:::', 3, 'shows no figure "other"'],
  ['## A\n\n:::figure falseAlarm\nb\n\n1. c\n:::', 3, 'falseAlarm has 2'],
  ['## A\n\nb\n\n:::figure falseAlarm\nb\n\n1. c\n2. d\n:::', 1, 'A figure fills its slide'],
  ['## A\n\n[b](notes.md#gone)', 3, 'no anchor #gone'],
])('%j is refused', async (deck, line, words) => {
  expect((await build(deck)).problems).toEqual([{ file: slides, line, text: expect.stringContaining(words) }]);
});

test('slides withhold what the notes withhold', async () => {
  const deck = deckOf(await build('## A\n\n::include exercise Why\n\n:::notes\n:::instructor\nPRIVATE\n:::\n:::'));
  expect(['QUESTION', ANSWER, 'PRIVATE'].filter((it) => deck.includes(it))).toEqual(['QUESTION']);
  const { problems } = await build(`## A\n\nb\n\n:::notes\n${ANSWER}\n:::`);
  expect(problems).toMatchObject([{ text: expect.stringContaining(':::answer in 11-heartbeats/slides.html') }]);
});

test.each(['release: 2027-03-01', 'slides: none'])(
  'with "%s" there are no slides, and no links to them',
  async (line) => {
    const site = await build(writtenDeck, { [notes]: longerNotes.replace('summary:', `${line}\nsummary:`) });
    expect(site.problems).toEqual([]);
    expect([...site.files].join()).not.toContain('slides.html');
  },
);

test('saving the notes or the slides changes the deck, and puts a translation out of date', async () => {
  const course = smallCourse({
    [notes]: longerNotes,
    [slides]: '## A\n\n::include exercise Why',
    'lectures/11-heartbeats/notes.zh.md': '---\nsummary: 心跳\noriginal: old\n---\n\n# 心跳\n',
  });
  const publisher = new Publisher(course.root);
  await publisher.build(students);
  course.write(notes, longerNotes.replace('QUESTION', 'REWORDED'));
  const before = await publisher.build(students);
  expect(deckOf(before)).toContain('REWORDED');
  course.write(slides, writtenDeck);
  const after = await publisher.build(students);
  expect(deckOf(after)).toContain('Silence proves nothing');
  expect(after.remarks).not.toEqual(before.remarks);
});

test("a challenge's slide links to its page, and is left out until its lab is released", async () => {
  const deck = '## Your turn\n\n::challenge 04 two-values\n\n:::notes\nHINT\n:::';
  const publisher = new Publisher(smallCourse({ ...withChallenge(), [slides]: deck }).root);
  const deckWith = async (labs: string[]) => deckOf(await publisher.build({ ...students, day: '2027-03-01', labs }));
  expect(await deckWith(['04-single-decree-paxos'])).toContain('<a href="../challenges/two-values.html"');
  expect((await deckWith([])).match(/<section>/g)).toHaveLength(1); // the cover
});

test('a mistake in figures.ts is not blamed on the slides', async () => {
  expect((await build(writtenDeck, { [figures]: 'export const {' })).problems).toMatchObject([{ file: figures }]);
});
