import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { type Content, writeFile } from '../../../student/hand-in/files.ts';
import type { Assignment } from '../../course/assignments.ts';
import { formatTime, type Time } from '../../course/time.ts';
import { normalText, numberIn } from '../csv.ts';
import { labOf } from '../gradebook/work.fixture.ts';
import { canvasSheet } from './canvas.ts';
import { moodleKeys, moodleSheet } from './moodle.ts';
import { readRoster, worksheetsIn } from './read-roster.ts';
import type { Member } from './roster.ts';

const assignment = { name: '00', lab: loadManifest('00-warm-up'), weight: 1 };
const shown = (time: Time | undefined) => time && formatTime(time.clock);

function read(content: Content, changes: Partial<Assignment> = {}) {
  const path = join(courseOf({}), 'roster.csv');
  writeFile(path, content);
  return readRoster(path, 'roster.csv', { ...assignment, ...changes });
}

const lineOf = ({ id, aliases, submitted, isLate, isDraft, extension, entry }: Member) =>
  [id, ...aliases, shown(submitted), isLate && 'late', isDraft && 'draft', extension && `until ${shown(extension)}`]
    .concat(entry?.grade?.replace(',', '.'))
    .filter(Boolean)
    .join(' ');

// Moodle 4.5 wrote these files, for one assignment with invented students.
test.each([
  ['en', 'Identifier,Full name,Grade,Last modified (grade),Feedback comments', 'Participant 9'],
  ['de', 'ID,Vollständiger Name,Bewertung,Zuletzt geändert (Bewertung),Feedback als Kommentar', 'Teilnehmer/in9'],
  ['fr', 'Identifiant,Nom complet,Note,Dernière modification (note),Feedback par commentaires', 'Participant9'],
  ['zh_cn', '标识符,全名,成绩,上次修改（评分）,反馈意见', '参与人9'],
])("Moodle's worksheet is read and answered in the language %s", (language, head, identifier) => {
  const { members, sheet } = readRoster(
    fileURLToPath(new URL(`moodle/${language}.csv`, import.meta.url)),
    '',
    assignment,
  );
  expect(members.map(lineOf)).toEqual([
    'bob@example.org 20260002 2026-11-04 15:10 late',
    'cy@example.org 20260003 2026-11-01 10:00 draft',
    'ed@example.org 20260005 2026-11-05 08:00 until 2026-11-09 12:00',
    'flo@example.org 20260006 2026-11-03 08:00 until 2026-11-06 12:00',
    'gus@example.org 20260007',
    'hal@example.org 20260008 2026-11-02 11:59 17.50',
  ]);
  const keys = [members[0]?.entry?.keys[0] ?? '', 'Bob'];
  expect([sheet?.maximum, sheet?.csvOf([{ keys, grade: 7.5, bonus: 0, comment: 'a<b' }])]).toEqual([
    20,
    `${head}\r\n${identifier},Bob,7.5,,a&lt;b\r\n`,
  ]);
});

test('a worksheet may have hidden names, a marking workflow, online text and no comments', () => {
  const head = 'Identifier,Status,Grade,Maximum,Workflow,Changeable,Submitted,Online text,Graded\n';
  const row = 'Participant 4,Submitted for grading,,50.00,In marking,Yes,"Monday, 2 November 2026, 12:05 AM",Hello,-';
  const { members, sheet, hasTermIds } = read(head + row);
  expect([members.map(lineOf), sheet?.maximum, hasTermIds]).toEqual([['4 2026-11-02 00:05'], 50, false]);
  expect(sheet?.csvOf([{ keys: ['4', 'A'], grade: 7, bonus: 0, comment: 'Good.' }])).toBe(
    'Identifier,Full name,Grade,Graded\r\n4,A,7,\r\n',
  );
  expect(() => read(head + row.replace('50.00', '"Fail\nPass"'))).toThrow('choose the grade type "Point"');
});

test("a student's own due date counts, even if most of the class has it", () => {
  const head = 'Identifier,Status,Opens,Due,Closes,Grade,Maximum,Changeable,Submitted,Graded';
  const later = 'Friday, 6 November 2026, 12:00 PM';
  // The cell is empty if an override changes only the other dates.
  const rows = [later, later, 'Monday, 2 November 2026, 12:00 PM', ''].map(
    (due, nth) => `Participant ${nth},No submission,,"${due}",,,50.00,Yes,-,-`,
  );
  const { members } = read([head, ...rows].join('\n'));
  expect(members.map(lineOf)).toEqual(['0 until 2026-11-06 12:00', '1 until 2026-11-06 12:00', '2', '3']);
});

test("a student's own due date counts if the assignment has none", () => {
  const head = 'Identifier,Status,Opens,Due,Closes,Grade,Maximum,Changeable,Submitted,Graded';
  const rows = ['Friday, 6 November 2026, 12:00 PM', '', ''].map(
    (due, nth) => `Participant ${nth},No submission,,"${due}",,,50.00,Yes,-,-`,
  );
  expect(read([head, ...rows].join('\n')).members.map(lineOf)).toEqual(['0 until 2026-11-06 12:00', '1', '2']);
});

test('a plain roster may have columns for one lab', () => {
  const { members } = read(
    'Name;Email;Group;Group 00;Submitted 00;Submitted 01\nAda;a@x;G;H;2027-03-01 9:05;2027-04-01\n',
  );
  expect(members.map((it) => [lineOf(it), it.group])).toEqual([['a@x 2027-03-01 09:05', 'H']]);
});

test.each<[Content, string | RegExp]>([
  ['', 'is not a roster'],
  ['Ada,1\nBob,2', 'is not a roster'],
  ['name', 'and optionally email, group and submitted'],
  ['id\n1\n"2', 'roster.csv:3: A quotation mark is not closed'],
  ['"id', 'roster.csv:1: A quotation mark'],
  ['id\n1,,x', 'more cells'],
  [`id,name${'\n,Ada'.repeat(30)}`, /:20: .*\n.*:21: .*$/],
  ["id\n'=a  b\n=a b", 'the same id'],
  ['Student,ID,Section,Lab 0 (1),Lab 00 (2)', 'both "Lab 0 (1)" and "Lab 00 (2)"'],
  ['id,name', 'lists no students'],
  ['id,name\n1,Ada\n,Bob', 'roster.csv:3: This student has no id.'],
  ['id,name\na1,Ada\nA1,Bob', 'Ada and Bob have the same id'],
  ['name,id\nQuill, Ada,1', 'roster.csv:2: There are more cells than columns.'],
  ['id,name\n2.02612E+11,Ada', 'a spreadsheet has rounded the id'],
  ['id,submitted\n1,3/1/27', '"3/1/27" is not a time'],
  [Buffer.from('id,name\n1,Zo\xeb', 'latin1'), 'save it as "CSV UTF-8"'],
])('the roster %j is refused', (content, words) => {
  expect(() => read(content)).toThrow(words);
});

test.each<Content>([
  'id,name,email\n1,Zoë,z@x',
  '\ufeff"a,b";Student ID;Full name;E-mail\r\n;;\r\n5" disk; 1 ;Zoe\u0308;z@x;;',
  Buffer.from('\ufeffSID\tName\tEmail address\r1\tZoë\tz@x', 'utf16le'),
  'ID,Name,Email,Section\n1,Zoë,z@x',
  'Student,Section,SID,Name,Email\r\n,,1,Zoë,z@x\n,',
  'ID,Name,Email,Student\n1,Zoë,z@x',
])('a plain roster may be written in many ways (%#)', (content) => {
  const members = [{ id: '1', name: 'Zoë', aliases: ['z@x'] }];
  expect(read(content)).toEqual({ shown: 'roster.csv', hasTermIds: true, members });
});

test('an alias counts only if it identifies one student', () => {
  const { members } = read('id,email\n1,same\n2,Same\n3,1\n4,1.5E+11\n5,Own\n6,\nx1.5E+1,1.5E+1x');
  expect(members.map(lineOf)).toEqual(['1', '2', '3', '4', '5 Own', '6', 'x1.5E+1 1.5E+1x']);
  expect(read('E-mail\nz@x').members).toEqual([{ id: 'z@x', name: 'z@x', aliases: [] }]);
});

test('a time in the wrong year is refused, and so is a missing file', () => {
  expect(() => read('id,submitted\n1,2026-03-01', { due: Date.UTC(2027, 2, 1) })).toThrow('roster.csv:2');
  expect(() => readRoster(join(courseOf({}), 'gone'), 'gone', assignment)).toThrow('gone cannot be read');
});

const CANVAS_KEYS = 'Student,ID,SIS User ID,SIS Login ID,Section';
const withBonus = { lab: labOf('00-lab', { parts: [{ id: 'A' }, { id: 'B', bonus: true }] }) };

test("Canvas's gradebook is read and answered in this assignment's columns", () => {
  const lines = [
    `${CANVAS_KEYS},Lab 01 (5),Lab 0 Bonus (6),Lab 0 (7),Group`,
    ',,,,,,,Manual Posting',
    'Points Possible,,,,,50,0,20.00',
    'Ada,11,s1,ada,One,1,2,17,G',
    '"Student, Test",12',
    '"Student, Test",13,s3',
    'Bob,14',
    'Totals,n=3',
    'Totals,3 students',
  ];
  const { members, sheet, hasTermIds } = read(lines.join('\n'), withBonus);
  const keys = ['Ada', '11', 's1', 'ada', 'One'];
  expect(members.map(lineOf)).toEqual(['11 s1 ada 17', '13 s3', '14']);
  expect(members[0]).toMatchObject({ name: 'Ada', platformId: '11', group: 'G', entry: { keys } });
  expect([hasTermIds, sheet]).toMatchObject([true, { platform: 'canvas', maximum: 20, isDownloaded: true }]);
  expect(sheet?.csvOf([{ keys, bonus: 3, comment: '' }])).toBe(
    `${CANVAS_KEYS},Lab 0 (7),Lab 0 Bonus (6)\r\nPoints Possible,,,,,20,0\r\n${keys},EX,3\r\n`,
  );
});

test("Canvas's names may be split, and so may a lab; a student's grade is never the maximum", () => {
  const text = 'ID,LastName,FirstName,Section,Lab 9A (1),Lab 9B (2)\n7,Quill,Ada,One,30,40';
  expect(read(text, { name: '09B' })).toMatchObject({
    members: [{ entry: { keys: ['Quill, Ada', '7', '', '', 'One'], grade: '40' } }],
    sheet: { maximum: 100 },
  });
  expect(read(text).members.map(lineOf)).toEqual(['7']);
});

test('without a download, the sheets have default headings', () => {
  const canvas = (parts?: string[]) => canvasSheet({ ...assignment, ...withBonus, parts });
  expect(canvas().csvOf([])).toContain('Section,Lab 00,Lab 00 bonus\r');
  expect(canvas(['A']).csvOf([])).toContain('Section,Lab 00\r');
  expect([canvas().isDownloaded, moodleSheet().isDownloaded]).toEqual([false, false]);
  expect(moodleSheet().csvOf([{ keys: moodleKeys('=Ada', '7'), bonus: 0, comment: 'a&\\b' }])).toBe(
    "Identifier,Full name,Grade,Last modified (grade),Feedback comments\r\nParticipant 7,'=Ada,,,a&amp;b\r\n",
  );
});

const dayOf = (day: number) => `2026年11月${day}日 12:00`;

/** Takes the headings and cells between the identifier and the grade. */
const worksheetOf = (head: string, ...rows: string[]) =>
  [
    `Identifier,${head},Grade,Maximum,Changeable,Submitted,Graded,Comments`,
    ...rows.map((row, nth) => `Participant ${10 + nth},${row},,20,Yes,"${dayOf(1)}",-,&lt;&amp;&gt;`),
  ].join('\n');

test.each([
  [
    'Name,Department,Phone,Number,Status,Group',
    ['A,CS,5,n1,Done,G', 'B,CS,,n2,Done,H', 'C,EE,,n3,Done,H'],
    { id: 'n1', aliases: ['5'], group: 'G' },
  ],
  [
    'Name,Number,Tila,Marker,Group',
    ['A,n1,Done - 2 days late,,G'],
    { id: 'n1', aliases: [], group: 'G', isLate: true },
  ],
  ['Name,Number,Tila', ['A,n1,Done'], { id: 'n1', aliases: [], group: undefined, isUnsubmitted: false }],
  ['Name,Visa status,Statute,Estat,Group', ['A,x,y,Done - Graded,G'], { id: 'x', aliases: ['y'], isLate: false }],
  ['Name,Estado,Group', ['A,Draft (open),G'], { id: '10', name: 'A', group: 'G', isDraft: true }],
  ['Status', ['Done'], { name: 'Participant 10', entry: { comment: '<&>' } }],
])('the columns %s of a worksheet are recognised', (head, rows, first) => {
  const { members, sheet, hasTermIds } = read(worksheetOf(head, ...rows));
  expect([members[0], sheet]).toMatchObject([first, { platform: 'moodle', isDownloaded: true }]);
  expect(hasTermIds).toBe(members[0]?.id !== '10');
});

test('a due date that differs from the usual one is an extension, and the latest extension counts', () => {
  const rowOf = (due: number, status = 'Done') => `A,"${status}",,"${dayOf(due)}",`;
  const until = `Done - Until ${dayOf(7)}`;
  const rows = [rowOf(9, until), rowOf(2), rowOf(2), rowOf(5, until)];
  const { members } = read(worksheetOf('Name,Status,Opens,Due,Closes', ...rows));
  expect(members.map((it) => shown(it.extension)?.slice(8, 10))).toEqual(['09', undefined, undefined, '07']);
  expect(members[0]?.group).toBeUndefined();
});

test('only worksheets are picked from a folder', () => {
  const sheet = worksheetOf('Status', 'Done');
  const others = [
    'id\ns1',
    '"',
    worksheetOf('Status'),
    sheet.replace('Participant', '1a'),
    sheet.replace(' 10', ' 10a'),
    sheet.replace(dayOf(1), ''),
  ];
  const files = Object.fromEntries(others.map((text, nth) => [`${nth}.csv`, text]));
  const folder = courseOf({ ...files, 'Grades.CSV': sheet, '._a.csv': sheet, 'a.csv.old': sheet });
  expect(worksheetsIn(folder, String).map(([path]) => path)).toEqual([join(folder, 'Grades.CSV')]);
});

test('a comment is never taken for a time, and other columns are never taken for due dates', () => {
  for (const comment of [
    'A-',
    '-5',
    'Lab 2 at 12:00',
    `${dayOf(3)} was far too late`,
    `${'Late. '.repeat(9)}${dayOf(3)}`,
  ])
    expect(read(worksheetOf('Status', 'Done').replace(/&lt.*/, comment)).members[0]?.entry?.comment).toBe(comment);
  const extensionsIn = (head: string, rest: string) => {
    const rows = [2, 2, 9].map((day) => `Done,,${dayOf(day)}${rest}`);
    return read(worksheetOf(head, ...rows)).members.flatMap(({ extension }) => extension ?? []);
  };
  expect([extensionsIn('Status,Marker,Seen', ''), extensionsIn('Status,Marker,Seen,Group', ',G')]).toEqual([[], []]);
});

test('a plain roster with many columns is not taken for a worksheet', () => {
  for (const cells of [',,,,,,,-', ',,-,,,,,-']) expect(read(`id,a,b,c,d,e,f,g\ns1${cells}`).sheet).toBeUndefined();
});

test('a cell is a number only as a whole, and spaces still separate words', () => {
  expect(['7,5', '-7', '7 or 8'].map(numberIn)).toEqual([7.5, undefined, undefined]);
  expect(normalText(" O'-a \t b ")).toBe("O'-a b");
});
