import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { type Content, writeFile } from '../../../student/hand-in/files.ts';
import { formatTime, type Time } from '../../course/time.ts';
import { readRoster } from './read-roster.ts';
import type { Member } from './roster.ts';

const assignment = { name: '00', lab: loadManifest('00-warm-up'), weight: 1 };
const shown = (time: Time | undefined) => time && formatTime(time.clock);

function read(content: Content) {
  const path = join(makeTempFolder(), 'roster.csv');
  writeFile(path, content);
  return readRoster(path, 'roster.csv', assignment);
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
  expect(sheet?.csvOf([])).toBe('Identifier,Full name,Grade,Graded\r\n');
  expect(() => read(head + row.replace('50.00', '"Fail\nPass"'))).toThrow('choose the grade type "Point"');
});

test('a plain roster may have columns for one lab', () => {
  const { members } = read(
    'Name;Email;Group;Group 00;Submitted 00;Submitted 01\nAda;a@x;G;H;2027-03-01 9:05;2027-04-01\n',
  );
  expect(members.map((it) => [lineOf(it), it.group])).toEqual([['a@x 2027-03-01 09:05', 'H']]);
});

test.each<[Content, string]>([
  ['', 'is not a roster'],
  ['Ada,1\nBob,2', 'is not a roster'],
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
