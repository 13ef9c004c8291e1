/** The syllabus agrees with the plan that it goes with, and with the notes. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chaptersOfLab, isAppendix } from '../../grading/loader/chapters.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { courseWith } from '../../teacher/class/gradebook/fake-class.fixture.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import { formatTime } from '../../teacher/course/time.ts';
import { chaptersIn } from '../../teacher/site/sources.ts';

const WEEK_MS = 7 * 24 * 60 * 60 * 1000;

const read = (path: string) => readFileSync(join(kitRoot, path), 'utf8');
const syllabus = read('grader/docs/syllabus.md');
const plan = read('grader/docs/plans/70-hours.yaml');
const course = loadCourseFile(courseWith({ 'course.yaml': plan })) ?? expect.fail('The plan was not read.');

const weeks = (syllabus.match(/^\| \d+ \|.*/gm) ?? []).map((row) => {
  const [, number, , , paper, released, due] = row.split('|').map((cell) => cell.trim());
  const chapters: string[] = row.match(/(?<=lectures\/)[^/]+/g) ?? [];
  return { number: Number(number), chapters, paper, released, due };
});

/** The term starts with the release of its first lab. */
function weekOf(time = ''): number {
  const [day = ''] = time.split(' ');
  return 1 + Math.floor((Date.parse(day) - Date.parse(course.assignments[0]?.release ?? '')) / WEEK_MS);
}

test('the lectures cover every chapter, in the order of the plan, and only after its release', () => {
  const taught = new Set(weeks.flatMap(({ chapters }) => chapters));
  expect([...taught]).toEqual(course.contents?.filter((chapter) => !isAppendix(chapter)));
  expect(course.contents?.toSorted()).toEqual(chaptersIn(kitRoot));
  for (const { number, chapters } of weeks)
    for (const chapter of chapters)
      expect(weekOf(course.chapters.get(chapter)?.release), chapter).toBeLessThanOrEqual(number);
});

test('the labs have the weeks, hours and weights of the plan, and none is due before its lectures', () => {
  expect(weeks.flatMap(({ due }) => due || [])).toEqual(course.assignments.map(({ name }) => name));
  for (const { name, lab, release, due, weight } of course.assignments) {
    const dueWeek = weekOf(due === undefined ? '' : formatTime(due));
    expect(weeks.find((week) => week.released === name)?.number, name).toBe(weekOf(release));
    expect(weeks.find((week) => week.due === name)?.number, name).toBe(dueWeek);
    for (const chapter of chaptersOfLab(lab))
      expect(weeks.findLast(({ chapters }) => chapters.includes(chapter))?.number, name).toBeLessThanOrEqual(dueWeek);
    const hours = new RegExp(`- lab: ${name} +# (\\d+) hour`).exec(plan)?.[1];
    expect(syllabus).toMatch(new RegExp(`labs/${lab.id}/.* \\| ${hours} \\| ${weight} % \\|`));
  }
});

test("the sittings have the weights of the plan, and each is in the week after its lab's deadline", () => {
  const sittings = [...syllabus.matchAll(/^\| lab (\d+) \| (\d+) \| (\d+) % \| (\d+) % \|/gm)];
  expect(sittings.flatMap(([, lab, , quiz, exam]) => [`quiz ${lab}: ${quiz}`, `exam ${lab}: ${exam}`])).toEqual(
    course.marks.filter(({ name }) => name !== 'final exam').map(({ name, weight }) => `${name}: ${weight}`),
  );
  for (const [, lab, week] of sittings) expect(weeks.find(({ due }) => due === lab)?.number).toBe(Number(week) - 1);
});

test.each([
  [40, 'final exam counts N % in the shorter plan'],
  [70, 'The final exam counts N %.'],
  [85, 'N % in the longer one'],
])('the final exam has the weight of the plan for %i hours', (hours, words) => {
  const [weight = ''] = /(?<=name: final exam, weight: )\d+/.exec(read(`grader/docs/plans/${hours}-hours.yaml`)) ?? [];
  expect(syllabus).toContain(words.replace('N', weight));
});

test('every paper is among the references', () => {
  const labels = read('lectures/references.yaml').match(/(?<=label: ).*/g);
  for (const { paper } of weeks) expect(labels).toContain(paper);
});
