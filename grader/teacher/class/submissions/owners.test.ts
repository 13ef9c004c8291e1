import { existsSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { zipOf } from '../../handout/zip.ts';
import { adjustments, courseWith, graded, termIn, uploads, write } from '../gradebook/fake-class.fixture.ts';
import { peopleIn } from '../gradebook/people.ts';
import type { Member } from '../roster/roster.ts';
import { metadataOf, ownWorkOnly, platforms } from './owners.fixture.ts';

const lab = { submissions: 'lab', out: 'out' };
const withRoster = { ...lab, roster: 'roster.csv' };
const deciding = (...lines: string[]) => ({ 'out/adjustments.csv': adjustments(...lines) });
const member = (id: string, name: string, ...aliases: string[]): Member => ({ id, name, aliases });

/** "ada: 90", for those on the roster. */
const gradesIn = async (root: string) =>
  (await graded(root, withRoster)).results.flatMap(({ id, grade, isEnrolled }) =>
    isEnrolled ? `${id}: ${grade.points ?? grade.status}` : [],
  );

test.each(platforms)('in a class from %s, students get only their own work', async (platform) => {
  const student = { name: 'Zoë Li', number: 1, email: 's1@x', points: 90, isListed: true, hasUpload: false };
  const stranger = { name: 'Zoëli', number: 2, email: 's2@x', points: 80, isListed: false, hasUpload: true };
  await fc.assert(ownWorkOnly(platform), { numRuns: 4, examples: [[[student, stranger], false]] });
});

describe('a guess', () => {
  test.each(['Martin Field', 'Paul Martin'])('does not let an unlisted %s supersede martin', async (name) => {
    const root = courseWith({
      'roster.csv': 'id,name,email\nmartin,Paul Martin,pm@uni.invalid',
      'lab/submission_metadata.yml': metadataOf({
        1: ['Paul Martin <pm@uni.invalid>'],
        2: [`${name} <x@uni.invalid>`],
      }),
      ...uploads('lab', { submission_1: 40, submission_2: 90 }),
    });
    const { read } = await graded(root, withRoster);
    expect(termIn(root, 'out').lines).toEqual(['Paul Martin: 40 = 40 + 0']);
    expect(read('feedback/Paul-Martin-martin/feedback.txt')).toMatch(/^(?!.*submission_2).*40 of 100/s);
  });

  test('can be corrected, and takes no adjustment that is meant for the student', async () => {
    const root = courseWith({
      'roster.csv': 'id,name\na,Ann Lee\nb,Bob\nc,Cy',
      ...uploads('lab', { 'Ann Lee': 40, 'Ann  Lee': 90 }),
      ...deciding('0,Ann Lee,override,55,Oral exam'),
    });
    expect(await gradesIn(root)).toEqual(['a: 55', 'b: pending', 'c: pending']);
    write(root, deciding('0,a,upload,Ann Lee,Hers', '0,b,upload,Ann Lee #2,His'));
    expect(await gradesIn(root)).toEqual(['a: 90', 'b: 40', 'c: missing']);
  });

  test('stays open for the rest of a group when it is confirmed for one member', async () => {
    const root = courseWith({
      'roster.csv': 'id,name\na,Ann\nb,Bob\ncy@x,Cy',
      'lab/submission_metadata.yml': metadataOf({ 1: ['Ann <1@x>', 'Bob <2@x>', 'Cy <cy@x>'] }),
      ...uploads('lab', { submission_1: 90 }),
      ...deciding('0,a,upload,submission_1,Hers'),
    });
    const { results } = await graded(root, withRoster);
    expect(results.map(({ team, grade }) => `${team} ${grade.status}`)).toEqual(['a graded', 'b pending', 'a graded']);
  });

  test.each([
    ['who is in the same group', 'Rocket', 'our work'],
    ['whom the folder names too', '', 'Ann Lee and Bob Stone'],
    ['whose account fits nobody', '', 'submission_1'],
  ])('about a partner %s is not settled by naming one owner', async (_, group, upload) => {
    const metadata = metadataOf({ 1: ['Ann Lee <1@x>', 'Robert <2@x>'] });
    const root = courseWith({
      'roster.csv': `id,name,group\na,Ann Lee,${group}\nb,Bob Stone,${group}\nc,Cy,\nd,Di,`,
      ...(upload === 'submission_1' && { 'lab/submission_metadata.yml': metadata }),
      ...uploads('lab', { [upload]: 90, c: 40 }),
      ...deciding(`0,a,upload,${upload},Hers`),
    });
    expect(await gradesIn(root)).toContain('b: pending');
    write(root, deciding(`0,a,upload,${upload},Hers`, `0,b,upload,${upload},His`));
    expect(await gradesIn(root)).toEqual(['a: 90', 'b: 90', 'c: 40', 'd: missing']);
  });

  test("does not let one student's first name supersede the work of another who has it as an id", async () => {
    const root = courseWith({
      'roster.csv': 'id,name\nmartin,Paul Martin\nmf,Martin Field',
      ...uploads('lab', { 'Paul Martin': 40, 'Martin (2)': 90 }),
    });
    expect(await gradesIn(root)).toEqual(['mf: pending', 'martin: 40']);
  });

  test('holds back a 0 for an upload that is certain, until the teacher chooses', async () => {
    const line = '00,grace,upload,grace,REASON';
    const root = courseWith({
      'roster.csv': 'id,name\ngrace,Grace Hopper',
      ...uploads('lab', { grace: 0, 'grace-final': 90 }),
    });
    const { results, read } = await graded(root, withRoster);
    expect(results.map(({ grade }) => grade.status)).toEqual(['pending', 'pending']);
    expect(read('review.txt')).toContain(line);
    write(root, deciding(line));
    expect(await gradesIn(root)).toEqual(['grace: 0']);
  });

  test('does not remove a recorded grade unasked, and the refusal has the line that keeps it', async () => {
    const line = '00,ada,upload,Ada_1_assignsubmission_file,REASON';
    const root = courseWith({
      'roster.csv': 'id,name\nada,Ada',
      ...uploads('lab', { Ada_1_assignsubmission_file: 90 }),
      ...deciding(line),
    });
    await graded(root, withRoster);
    write(root, deciding());
    await expect(graded(root, lab)).rejects.toThrow(new RegExp(`from 90 to pending.*${line}`, 's'));
    expect((await graded(root, { ...lab, allowLower: true })).read('history.csv')).toContain('90,pending');
    for (const path of ['moodle-all.csv', 'moodle-feedback.zip', 'feedback/Ada-ada/report.json'])
      expect(existsSync(join(root, 'out', path)), path).toBe(false);
  });
});

describe('without a roster', () => {
  test('similar names stay apart, and a later batch does not choose between twins', async () => {
    const names = ['Zoë', 'Zoe\u0308', 'zoe'];
    const root = courseWith({
      'lab.zip': await zipOf(names.map((it, nth) => [`${it}/client.ts`, `${nth + 1}`])),
      ...uploads('more', { Zoë: 4 }),
    });
    await graded(root, { ...lab, submissions: 'lab.zip' });
    const { lines } = await graded(root, { ...lab, submissions: 'more', add: true });
    expect(lines).toEqual(['zoe: 3, lookalike', 'Zoë: 2, lookalike', 'Zoë: 1, lookalike', 'Zoë: 4, lookalike']);
  });

  test("the term's table joins two labs only if the match is unique", () => {
    const rowsFor = (...labs: string[][]) =>
      peopleIn(
        labs.map((ids, nth) => ({
          assignment: { name: `0${nth}` } as never,
          hasTermIds: true,
          students: ids.map((id) => ({ work: { ...member(id, id), isEnrolled: true, score: undefined } })),
        })),
      );
    expect(rowsFor(['Ada'], ['ADA'])).toHaveLength(1);
    expect(rowsFor(['Ada', 'ada'], ['ADA'])).toHaveLength(3);
    expect(rowsFor(['ADA'], ['Ada', 'ada'])).toHaveLength(3);
  });
});

describe('the word "late"', () => {
  test.each(['tom_late', 'tom_late_7_1_'])('in %s is a question until the teacher answers it', async (name) => {
    const root = courseWith({
      'course.yaml':
        'results: out\nlate: { percentPerDay: 10, days: 3 }\nlabs: [{ lab: 0, weight: 1, due: 2026-12-23 }]',
      ...uploads('lab', { [name]: 90 }),
    });
    expect((await graded(root, lab)).lines).toEqual(['tom_late: pending, perhaps late, untimed']);
    write(root, deciding('0,tom_late,submitted,on time,That is his name'));
    expect(termIn(root, 'out').lines).toEqual(['tom_late: 90 = 90 + 0']);
  });
});
