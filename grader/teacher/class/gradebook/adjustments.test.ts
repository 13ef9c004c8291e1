import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { refusalOf, transcriptOf } from '#dev/transcript';
import { DAY } from '../../course/time.ts';
import { adjustmentsFor, dismissalsFor, noAdjustments, withFullStop } from './adjustments.ts';
import { readAdjustments } from './read-adjustments.ts';
import { adjustmentsFile, afterDue, assignmentNamed, courseFileWith, excuse, workOf } from './work.fixture.ts';

describe('the file', () => {
  const read = (text: string) =>
    readAdjustments(join(courseOf({ 'a.csv': text }), 'a.csv'), 'a.csv', undefined, { '00': afterDue(0) });

  test('starts empty, and needs all its columns', () => {
    expect(noAdjustments).toBe('\ufefflab,student,kind,value,reason\r\n');
    expect(read(adjustmentsFile('0,ada,Excuse,,Agreed'))).toEqual([excuse]);
    expect(read(adjustmentsFile('0,ada,comment,Good,'))).toMatchObject([{ kind: 'comment', text: 'Good' }]);
    expect(() => read('lab,student,kind,value')).toThrow(
      'a.csv:1: The first line must be lab,student,kind,value,reason',
    );
  });

  test.each([
    ['override', '100', { points: 100, bonus: undefined }],
    ['override', '0', { points: 0, bonus: 0 }],
    ['override', '"14,5 of 20 + 20"', { points: 72.5, bonus: 20 }],
    ['override', '1/4+3', { points: 25, bonus: 3 }],
    ['points', '+5', { points: 5 }],
    ['points', '100', { points: 100 }],
    ['points', '-2.5', { points: -2.5 }],
    ['points', '"− 12,5"', { points: -12.5 }],
    ['extension', '+12 Days', { when: { after: 12 * DAY } }],
    ['extension', '1hour', { when: { after: DAY / 24 } }],
    ['extension', '2027-03-11 12:00', { when: afterDue(1) }],
    ['submitted', 'On time', { when: { after: 0 } }],
    ['submitted', '2 days late', { when: { after: 2 * DAY } }],
    ['upload', 'ada/final', { path: 'ada/final' }],
  ])('may have %s,%s', (kind, value, decision) => {
    expect(read(adjustmentsFile(`0,ada,${kind},${value},Agreed`))).toEqual([{ ...excuse, kind, ...decision }]);
  });

  test.each(['0', '-0', '101', '-101', '5 more', 'about 5', '+-5', '1.2.3', ''])('may not add %j points', (value) => {
    expect(() => read(adjustmentsFile(`0,ada,points,${value},Agreed`))).toThrow(
      'a.csv:2: For points, the value must be the points to add or deduct',
    );
  });

  test('may not have words before the points of an override', () => {
    expect(() => read(adjustmentsFile('0,ada,override,minus 5,Agreed'))).toThrow('must be the points out of 100');
  });

  test('may say that an upload is from nobody, which concerns everyone in that lab', () => {
    const lines = ['0,Nobody,upload,stray.zip', '0,ada,upload,ada.zip', '0,nobody,excuse,', '1,nobody,upload,x.zip'];
    expect(dismissalsFor('00', read(adjustmentsFile(...lines.map((it) => `${it},Agreed`))))).toEqual([
      { ...excuse, kind: 'dismissal', path: 'stray.zip', student: '*' },
    ]);
  });

  test('must name the part of a lab that is assigned in parts', () => {
    const course = courseFileWith({
      assignments: ['A', 'B'].map((part) => assignmentNamed(`00${part}`, { parts: [part] })),
    });
    const path = join(courseOf({ 'a.csv': adjustmentsFile('0,ada,excuse,,Agreed') }), 'a.csv');
    expect(() => readAdjustments(path, 'a.csv', course)).toThrow(/00A.*00B.*Write one of these\.$/);
  });

  test('is refused if a line could be misunderstood', async () => {
    const lines = [
      'override,101,x',
      'override,-5,x',
      'override,5 more,x',
      'override,5 + 21,x',
      'override,5,',
      'overide,5,x',
      'excuse,no,x',
      'extension,1.5 days,x',
      'extension,1 day 2 hours,x',
      'extension,2027-03-09,x',
      'submitted,2 late days,x',
      'upload,,x',
      'comment,,x',
    ];
    const transcript = transcriptOf(
      lines.map((line) => [line, [refusalOf(() => read(adjustmentsFile(`0,ada,${line}`)))]]),
    );
    await expect(transcript).toMatchFileSnapshot('golden/adjustments.txt');
  });
});

describe('an adjustment', () => {
  const students = [
    { id: 'ada', name: 'Ada Quill', aliases: [], group: 'Red' },
    workOf('bob', { name: 'Sam', group: 'Red' }),
    workOf('cy', { name: 'Sam', group: 'cy' }),
    workOf('di', { group: 'di' }),
    workOf('ed', { group: 'di' }),
    workOf('flo', { group: 'Blue' }),
    workOf('gus', { group: 'BLUE' }),
    ...['Ada Quill', 'Red', 'stranger'].map((id) => workOf(id, { isEnrolled: false })),
  ];
  const addressedTo = (...words: string[]) =>
    adjustmentsFor('00', students, [
      { ...excuse, assignment: '01' },
      ...words.map((student) => ({ ...excuse, student })),
    ]);

  test.each([
    ['Ada Quill', ['ada']],
    ['RED', ['ada', 'bob']],
    ['cy', ['cy']],
    ['stranger', ['stranger']],
    ['*', students.map(({ id }) => id)],
  ])('for %s reaches only %j', (word, ids) => {
    expect([...addressedTo(word)].flatMap(([id, own]) => own.map(() => id))).toEqual(ids);
  });

  test("for a student outranks their group's, which outranks everyone's", () => {
    expect(
      addressedTo('ada', 'Red', '*')
        .get('ada')
        ?.map(({ student }) => student),
    ).toEqual(['*', 'Red', 'ada']);
  });

  test('must name exactly one student or group', () => {
    expect(refusalOf(() => addressedTo('Sam', 'di', 'blue', 'Bluee')).split('\n')).toEqual([
      'a.csv:2: "Sam" could be bob or cy. Write the id.',
      expect.stringContaining('"di" is both a student and a group'),
      expect.stringContaining('"blue" could be more than one group'),
      expect.stringMatching(/no student or group "Bluee". Did you mean "Blue".*delete the line/i),
    ]);
  });

  test('has a reason that ends as a sentence does', () => {
    expect(['See p. 3', 'Why?'].map(withFullStop)).toEqual(['See p. 3.', 'Why?']);
  });
});
