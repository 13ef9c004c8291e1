import { expect, test } from 'vitest';
import { folderUpload, layoutOf, type Platform, platformOf } from './layouts.ts';

const entriesOf = (paths: string[], text = '') =>
  paths.map((path) => ({ path: path.split('/'), size: 0, bytes: Buffer.from(text) }));
const isUser = (id: string) => id === '500';
const uploadOf = (platform: Platform, name: string) => layoutOf(platform, [], isUser).uploadOf(name);

test("an export is recognised by its names, and names that only look like Canvas's are not", () => {
  const cases: [string[], Platform | undefined][] = [
    [['submission_metadata.yml'], 'gradescope'],
    [['ada/submission_metadata.yml', 'submission_metadata.yml/a'], 'folders'],
    [['Ada_1_assignsubmission_file/a', 'bob/a'], 'moodle'],
    [['ada_500_1_lab/a', 'bob_7_1_lab/a'], 'canvas'],
    [['ada_1_2_a.ts', 'bob_3_4_a.pdf'], 'canvas'],
    [['ada_1_text.html'], 'canvas'],
    [['ada_1_2_a.ts/a', 'bob_3_4_a.ts.pdf', 'cy_5_6_a_text.html.pdf'], 'folders'],
    [['ada_LATE_1_2_lab/a', 'bob_3_4_lab/a'], undefined],
    [['ada_1_2_a.zip/a', '.idea/a', 'index.html'], 'canvas'],
    [['ada_1_2_a.zip/a', 'bob/a'], 'folders'],
    [['ada_1_2_a.zip/a', 'bob_3_4_a.zip/a', 'cy/a'], 'canvas'],
    [['ada_2027_10_01.zip/a', 'bob_2027_10_01.zip/a', 'cy_2026_10_01.zip/a'], 'folders'],
    [['lab_1_7_ada.zip/a', 'lab_1_8_bob.zip/a'], 'folders'],
    [['lab_1_7_ada.zip/a', 'lab_1_8_bob.zip/a', 'lab_2_9_cy.zip/a'], undefined],
  ];
  for (const [paths, platform] of cases) expect(platformOf(entriesOf(paths), isUser), paths.join()).toBe(platform);
  for (const platform of ['moodle', 'canvas', 'gradescope', 'folders'] as const) {
    expect(layoutOf(platform, [], isUser).platform).toBe(platform);
    expect(uploadOf(platform, 'ada')).toBeUndefined();
  }
});

test('a folder or an archive is named after its student', () => {
  expect(folderUpload('ada.zip', ' #2')).toEqual({ students: [{ name: 'ada', id: 'ada #2' }], number: 0 });
  expect(folderUpload('.zip').students).toEqual([{ name: '.zip', id: '.zip' }]);
});

test.each([
  ['', undefined],
  ['_', undefined],
  ['_b_34_assignsubmission_file', 'b_34_assignsubmission_file'],
])('a name from Moodle may end in "%s"', (ending, file) => {
  expect(uploadOf('moodle', `Ada_Q_12_assignsubmission_file${ending}`)).toEqual({
    students: [{ name: 'Ada_Q', id: '12', keys: ['Participant 12', 'Ada_Q'] }],
    file,
    number: 0,
    feedbackName: 'Ada_Q_12_assignsubmission_file_',
  });
});

test("Moodle's default group gets no feedback, and other names are made safe for it", () => {
  for (const ending of ['', '_', '_a.ts'])
    expect(uploadOf('moodle', `Default_assignsubmission_file${ending}`)).toEqual({
      students: [{ name: 'Default', id: 'Default' }],
      file: ending.slice(1) || undefined,
      number: 0,
      feedbackName: '',
    });
  for (const [name, safe] of [
    ['.~J:K', 'J K'],
    ['~7', '7'],
    ['🚀', 'Student'],
  ])
    expect(uploadOf('moodle', `${name}_1_assignsubmission_file`)?.feedbackName).toBe(
      `${safe}_1_assignsubmission_file_`,
    );
});

test("a student on Canvas cannot pass a file off as Moodle's", () => {
  const names = ['eve_12_34_Ada_5', 'anon_aB3xZ_7', 'LATE_anon_aB3xZ_7'].map((it) => `${it}_assignsubmission_file`);
  expect(
    [...names, 'a_1_assignsubmission_file.txt', 'a_assignsubmission_file.txt'].filter((it) => uploadOf('moodle', it)),
  ).toEqual([]);
});

test.each([
  ['ada_12_34_a\n.ts', 'ada', '12', 34, 'a\n.ts', false],
  ['ada_LATE_12_34_5_a.ts', 'ada', '12', 34, '5_a.ts', true],
  ['_12_34_a.ts', '12', '12', 34, 'a.ts', false],
  ['team_1_500_34_a.ts', 'team_1', '500', 34, 'a.ts', false],
  ['team_500_1_34_a.ts', 'team', '500', 1, '34_a.ts', false],
  ['ada_12_link.html', 'ada', '12', 0, 'text.html', false],
  ['LATE_anon_12kQm_34_a\n.ts', 'anon', '12kQm', 34, 'a\n.ts', true],
  ['anon_12345_34_5_a.ts', 'anon', '12345', 34, '5_a.ts', false],
])('on Canvas, %j is from %s, user %s', (top, name, id, number, file, isLate) => {
  const keys = name === 'anon' ? undefined : [name, id, '', '', ''];
  expect(uploadOf('canvas', top)).toEqual({
    students: [{ name, id, keys }],
    number,
    file,
    isLate,
    feedbackName: number === 0 ? undefined : top,
  });
});

test("Canvas's user is never guessed", () => {
  expect(() => uploadOf('canvas', 'team_1_2_3_a.ts')).toThrow(/user 1 or 2.*--layout folders/);
});

test("Gradescope's metadata names the students, and those without an email address stay apart", () => {
  const read = (text: string) => layoutOf('gradescope', entriesOf(['submission_metadata.yml'], text), isUser);
  const layout = read(`submission_12:
  :submitters:
  - { ":name": !binary Wm/Dqw==, ":email": &email z@uni, ":sid": 007 }
  - {}
  :created_at: 2027-03-01 10:00:00.5 Z
old_submission_1: [*email, *email]
submission_1_old:
---
submission_2: { ":submitters": [] }
submission_3: { ":submitters": [{ ":name": [] }] }
submission_4: {}
`);
  const nameless = ['submission_2', 'submission_3', 'submission_4'];
  expect(layout.listed).toEqual(['submission_12', ...nameless]);
  expect(layout.uploadOf('submission_12')).toEqual({
    students: [
      { name: 'Zoë', id: 'z@uni', studentNumber: '007' },
      { name: 'submission_12', id: 'submission_12 #2' },
    ],
    number: 12,
    submitted: { clock: Date.UTC(2027, 2, 1, 10), offset: 0 },
  });
  for (const name of nameless) expect(layout.uploadOf(name)?.students).toEqual([{ name, id: name }]);
  expect(['old_submission_1', 'submission_1_old'].filter(layout.uploadOf)).toEqual([]);
  expect(() => read('a: *unknown')).toThrow('is damaged');
});
