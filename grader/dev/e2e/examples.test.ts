/** The plans, and the files that the guides show, are accepted. `examples.system.test.ts` runs the examples of code. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Value } from '@sinclair/typebox/value';
import { describe, expect, test } from 'vitest';
import { linkKit } from '#dev/course-folder';
import { examplesIn } from '#dev/examples';
import { courseOf, manifest } from '#dev/tiny-course';
import { readClusterFile } from '../../cluster/cluster-file.ts';
import { Part } from '../../grading/course/manifest.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { saveOrThrow } from '../../grading/loader/save.ts';
import { gradeCell } from '../../teacher/class/gradebook/grade.ts';
import { readMarks } from '../../teacher/class/gradebook/marks.ts';
import { readAdjustments } from '../../teacher/class/gradebook/read-adjustments.ts';
import { readRoster } from '../../teacher/class/roster/read-roster.ts';
import { assignmentOf } from '../../teacher/course/assignments.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import { installCourse } from '../../teacher/course/install.ts';
import { parseTime } from '../../teacher/course/time.ts';
import { notes, smallCourse } from '../../teacher/site/course.fixture.ts';
import { Publisher } from '../../teacher/site/publisher.ts';

const read = (path: string) => readFileSync(join(kitRoot, path), 'utf8');
const fileWith = (text = '') => join(courseOf({ example: text }), 'example');

/** Installs each of these course files in turn in one course folder, and yields the result. */
async function* installed(courseFiles: readonly string[]) {
  const root = courseOf({});
  linkKit(root);
  for (const text of courseFiles) {
    saveOrThrow(join(root, 'course.yaml'), text);
    await installCourse(root, { refreshSpec: async (_, spec) => spec, onNotice: (notice) => expect.fail(notice) });
    yield { text, course: loadCourseFile(root) };
  }
}

test('a course folder accepts every plan, and assigns only its labs', async () => {
  const plans = readdirSync(join(kitRoot, 'grader/docs/plans')).map((name) => read(`grader/docs/plans/${name}`));
  expect(plans).not.toEqual([]);
  for await (const { text, course } of installed(plans))
    expect(course?.assignments.map(({ name }) => name)).toEqual(text.match(/(?<=- lab: )\d+/g));
});

test('the course file in "Running a term" is valid', async () => {
  for await (const { course } of installed(examplesIn('grader/docs/gradebook.md', 'yaml')))
    expect(course).toMatchObject({ assignments: [{ name: '00' }, { name: '01' }, { name: '05' }] });
});

describe("the gradebook's reference", () => {
  const guide = 'grader/docs/gradebook-reference.md';

  test('its passages of YAML make up a course file', async () => {
    for await (const { course } of installed([`results: ../results\n${examplesIn(guide, 'yaml').join('')}`]))
      expect(course).toMatchObject({
        late: { freeDays: 4 },
        assignments: [{ name: '09A' }, { name: '09B' }, { name: '09C' }],
        marks: [{ name: 'exam', outOf: 60 }, { name: 'quiz 06' }],
      });
  });

  test('its marks, roster and adjustments can be read', () => {
    const [marks, roster, confirmation, dismissal, adjustments, ...untested] = examplesIn(guide, 'csv');
    expect(untested).toEqual([]);
    const students = ['ada', 'bob', 'cy'].map((name) => ({ name, id: `${name}@example.edu`, aliases: [] }));
    const exam = { name: 'exam', weight: 30, outOf: 60, file: fileWith(marks) };
    expect(readMarks(exam, 'exam.csv', students).map(gradeCell)).toEqual([87.5, 'missing', 'excused']);
    const { members } = readRoster(
      fileWith(roster),
      'roster.csv',
      assignmentOf(loadManifest('05-raft-election'), undefined),
    );
    expect(members.map(({ id, group }) => `${id}: ${group}`)).toEqual(['ada: Team Rocket', 'bob: Team Rocket']);
    const due = parseTime('2027-02-07 23:59');
    const lines = [adjustments, confirmation, dismissal];
    const kinds = readAdjustments(fileWith(lines.map((it) => it?.trim()).join('\n')), 'adjustments.csv', undefined, {
      '01': due,
      '05': due,
    }).map(({ kind }) => kind);
    expect(kinds).toEqual(['override', 'extension', 'submitted', 'points', 'comment', 'excuse', 'upload', 'dismissal']);
  });
});

test('the cluster file of the guide lacks only its secret, as the guide says', () => {
  const load = (text: string) => () => readClusterFile(fileWith(text), 'cluster.json', undefined);
  for (const text of examplesIn('labs/cluster.md', 'json')) {
    expect(load(text)).toThrow('needs a secret');
    expect(load(text.replace('{', '{ "secret": "known only at table four",'))).not.toThrow();
  }
});

test('the guide to the notes has a chapter, with facts and dates, that can be published', async () => {
  const guide = 'lectures/README.md';
  const text = examplesIn(guide, 'md')
    .join('\n')
    .replace(/^---\n.*?---\n/s, examplesIn(guide, 'yaml').join(''));
  const built = await new Publisher(smallCourse({ [notes]: text }).root).build({
    readers: 'students',
    day: '2027-03-15',
  });
  expect(built).toMatchObject({ problems: [], chapters: { released: 1, answered: 1 } });
  expect(built.files.get('11-heartbeats/index.html')).toContain('PostgreSQL');
});

test("the author's guide shows a real variant and a valid duty", () => {
  const guide = 'grader/docs/lab-reference.md';
  const variants = read('grader/teacher/course/example/solutions/ring-election/evidence/variants.diff');
  for (const variant of examplesIn(guide, 'diff')) expect(variants).toContain(variant);
  for (const field of examplesIn(guide, 'json'))
    expect([...Value.Errors(Part, { ...manifest.parts[0], ...JSON.parse(`{ ${field} }`) })]).toEqual([]);
});
