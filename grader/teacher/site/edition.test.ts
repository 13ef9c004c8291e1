import { expect, test } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import type { Manifest } from '../../grading/course/manifest.ts';
import { type Edition, readEdition, showsAnswers } from './edition.ts';
import type { Problem } from './sources.ts';

const chapters = {
  'labs/03-tiny/lab.json': JSON.stringify(manifest),
  'lectures/01-open/notes.md': '---\nsummary: S.\n---\n',
  'lectures/03-tiny/notes.md': '---\nsummary: S.\nrelease: 2027-03-02\nanswers: 2027-03-04\n---\n',
  'lectures/03-tiny/notes.zh.md': '---\nsummary: S.\noriginal: x\n---\n',
  'lectures/03-tiny/slides.md': '',
};
const labs = [manifest, { ...manifest, id: '04-other', lecture: undefined }] as Manifest[];
const planned = {
  'course.yaml':
    'results: out\ncontents: [3]\nlabs: [{ lab: 3, parts: [A], weight: 1, release: 2027-03-05, answers: 2027-03-06 }]',
};

function read(day: number, files = {}, changes: Partial<Edition> = {}) {
  const edition: Edition = { readers: 'students', day: `2027-03-0${day}`, ...changes };
  const problems: Problem[] = [];
  return { ...readEdition(courseOf({ ...chapters, ...files }), edition, labs, problems), edition, problems };
}

test.each<[expected: string, ...Parameters<typeof read>]>([
  ['chapters 01; slides ; answers ; labs 04', 1],
  ['chapters 01,03,03; slides 03; answers ; labs 03,04', 2],
  ['chapters 01,03,03; slides 03; answers 03,03; labs 03,04', 4],
  ['chapters 01,03,03; slides 03; answers 01,03,03; labs 03,04', 1, {}, { readers: 'instructors' }],
  ['chapters ; slides ; answers ; labs ', 4, planned],
  ['chapters 03,03; slides 03; answers ; labs 03', 5, planned],
  ['chapters 03,03; slides 03; answers 03,03; labs ', 6, planned, { labs: [] }],
  ['chapters 03,03; slides 03; answers 03,03; labs 03,04', 1, planned, { readers: 'instructors' }],
])('an edition has "%s" on day %i', (expected, ...given) => {
  const { notes, decks, releasedLabs, edition, problems } = read(...given);
  const numbersOf = (pages: readonly { page: string; isReleased: boolean }[]) =>
    pages.flatMap(({ page, isReleased }) => (isReleased ? page.slice(0, 2) : []));
  const answers = numbersOf(notes.filter((note) => showsAnswers(note, edition)));
  const labNumbers = releasedLabs.map(({ id }) => id.slice(0, 2));
  expect(problems).toEqual([]);
  expect(`chapters ${numbersOf(notes)}; slides ${numbersOf(decks)}; answers ${answers}; labs ${labNumbers}`).toBe(
    expected,
  );
});

test('the home page and the guides are always there, and list no unreleased lab', () => {
  const files = { ...planned, 'labs/README.md': '| [03 Tiny](03-tiny/README.md) |\n', 'labs/points.md': 'Points' };
  const { home, guides, handouts } = read(1, files);
  expect([home, ...guides, ...handouts.slice(0, 2)]).toMatchObject([
    { isReleased: true },
    { page: 'labs/index.html', text: '\n', isReleased: true },
    { page: 'labs/points.html', text: 'Points' },
    { file: 'labs/03-tiny/README.md', page: 'labs/03-tiny.html', text: '# Tiny', parts: ['A'], isReleased: false },
    { file: 'labs/03-tiny/spec.md', page: 'labs/03-tiny-spec.html', text: '# Tiny', isReleased: false },
  ]);
});

test('a mistake in the course file is a problem, because ignoring the file would release everything', () => {
  expect(read(1, { 'course.yaml': 'results: out' }).problems).toMatchObject([{ file: 'course.yaml' }]);
});
