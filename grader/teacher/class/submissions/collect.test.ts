import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { Header, type HeaderData } from 'tar';
import { describe, expect, test } from 'vitest';
import { manifest } from '#dev/tiny-course';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { makeTempFolder } from '../../../grading/sandbox/process/temp-folder.ts';
import { type Content, writeFiles } from '../../../student/hand-in/files.ts';
import { zipOf } from '../../handout/zip.ts';
import type { Member } from '../roster/roster.ts';
import { collect } from './collect.ts';
import type { Submission } from './submission.ts';

type Tree = Record<string, Content>;

/** The files of the fixture's lab, with this text. */
const both = (folder: string, text: string): Tree => ({ [`${folder}one.ts`]: text, [`${folder}two.ts`]: text });
const zip = (tree: Tree) => zipOf(Object.entries(tree));

function tar(tree: Tree, header: HeaderData = {}): Buffer {
  const blocks = Object.entries(tree).flatMap(([path, content]) => {
    const head = Buffer.alloc(512);
    const bytes = Buffer.from(content);
    new Header({ path, type: 'File', size: bytes.length, mode: 0o644, ...header }).encode(head, 0);
    return [head, bytes, Buffer.alloc(-bytes.length & 511)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}

/** Changes what the archive's directory says about each file. */
function listed(archive: Buffer, change: (entry: Buffer) => unknown): Buffer {
  for (let at = archive.indexOf('PK\x01\x02'); at >= 0; at = archive.indexOf('PK\x01\x02', at + 1))
    change(archive.subarray(at));
  return archive;
}

function folderOf(tree: Tree): string {
  const folder = makeTempFolder();
  writeFiles(folder, new Map(Object.entries(tree)));
  return folder;
}

function lineOf({ name, id, isLate, found }: Submission): string {
  const what =
    found.kind !== 'found'
      ? [found.why]
      : [
          found.handIn.files.map(([, text]) => text).join(' '),
          ...found.handIn.problems.map((it) => `${it.file}: ${it.text}. ${it.fix}`),
          ...found.choices,
        ];
  return `${name}${id === name ? '' : ` [${id}]`}${isLate ? ' late' : ''}: ${what.join(' | ')}`;
}

/** `students`: a plain roster, with ids or with more. */
function read(path: string, students?: readonly (string | Partial<Member>)[]) {
  const members = students?.map((it) => {
    const { id = '', ...rest } = typeof it === 'string' ? { id: it } : it;
    return { id, name: id, aliases: [], ...rest };
  });
  const rosterFor = () => members && { shown: 'roster.csv', members, hasTermIds: true };
  return collect([{ path, shown: 'class' }], {
    assignment: { name: '03', lab: manifest as Manifest, weight: 1 },
    rosterFor,
  });
}
const linesOf = async (tree: Tree, students?: Parameters<typeof read>[1]) =>
  (await read(folderOf(tree), students)).submissions.map(lineOf);
const exported = async (archive: Content) => read(join(folderOf({ 'export.zip': archive }), 'export.zip'));

describe('folders and archives', () => {
  test('the files are found at any depth, under names in any script', async () => {
    expect(
      await linesOf({
        ...both('ada/', 'a'),
        '王小明.zip': await zip({ ...both('lab 3/src/', 'w'), '__MACOSX/lab 3/src/._one.ts': 'x' }),
        'Иван.tar.gz': gzipSync(tar(both('./', 'i'))),
        'Zoe\u0308.tar': tar({ 'inner.zip': await zip(both('', 'z')) }),
        'مريم/One.ts': 'm',
        'مريم/two (1).ts': '\ufeffm',
      }),
    ).toEqual(['ada: a a', 'Zoë: z z', 'Иван: i i', 'مريم: m m', '王小明: w w']);
  });

  test("in a whole copy of the course, only the lab's own folder counts", async () => {
    const others = [
      'labs/02-other/',
      'labs/03-tiny/tests/rules/',
      'solutions/03-tiny/',
      'grader/room/',
      'node_modules/a/',
    ];
    const tree = Object.assign(both('ada/labs/03-tiny/', 'a'), ...others.map((it) => both(`ada/${it}`, 'x')));
    expect(await linesOf(tree)).toEqual(['ada: a a']);
    expect(await linesOf({ ...tree, ...both('bob/labs/02-other/', 'b') })).toEqual([
      'ada: a a',
      'bob: The upload has none of the files for lab 03 (one.ts, two.ts), only labs/02-other/one.ts, ' +
        'labs/02-other/two.ts.',
    ]);
  });

  test('with a roster, the last of several attempts counts, and the choice is reported', async () => {
    expect(
      await linesOf(
        {
          'ada.zip': 'damaged',
          'ada (10).zip': await zip(both('', '10')),
          'ada (9).zip': await zip(both('', '9')),
          ...both('bob-try2/', '2'),
          ...both('bob_late/', 'l'),
          ...both('cy/v9/', '9'),
          ...both('cy/v10/', '10'),
          ...both('di/', 'new'),
          ...both('di/backup/', 'old'),
          ...both('ed(1)/12-final/', '1'),
          ...both('ed_late (2)/12-final/', '2'),
          ...both('student-1/', '1'),
          ...both('student-2/', '2'),
        },
        ['ada', 'bob', 'cy', 'di', 'ed', 'student-1', 'student-2'],
      ),
    ).toEqual([
      'ada: 10 10 | ada (10).zip is the latest attempt and was used instead of ada.zip, ada (9).zip.',
      'bob late: l l | bob_late is the latest attempt and was used instead of bob-try2.',
      'cy: 10 10 | v10/one.ts was graded instead of v9/one.ts, which has different contents.',
      'di: new new | one.ts was graded instead of backup/one.ts, which has different contents.',
      'ed late: 2 2 | ed_late (2) is the latest attempt and was used instead of ed(1).',
      'student-1: 1 1',
      'student-2: 2 2',
    ]);
  });

  const numbered = {
    ...both('Student A (20261234)/', '1'),
    ...both('Student A (20265678)/', '2'),
    ...both('student_V00123456/', '3'),
    ...both('student_V00987654/', '4'),
  };

  test('without a roster, no two uploads are merged', async () => {
    const tree = { ...numbered, ...both('ada/', '5'), 'ada.zip': await zip(both('', '6')), ...both('ada (2)/', '7') };
    const { submissions } = await read(folderOf(tree));
    expect(submissions.map(lineOf)).toEqual([
      'ada: 5 5',
      'ada [ada #2]: 6 6',
      'ada (2): 7 7',
      'Student A (20261234): 1 1',
      'Student A (20265678): 2 2',
      'student_V00123456: 3 3',
      'student_V00987654: 4 4',
    ]);
    expect(submissions.map(({ lookalikes }) => lookalikes.length)).toEqual([2, 2, 2, 0, 0, 0, 0]);
  });

  test('a roster finds its students by id, login, name or group, but never by a guess', async () => {
    const tree = { ...numbered, ...both('lee/', '5'), ...both('ZOE  O_NEILL/', '6'), ...both('team-1/', '7') };
    const roster = [
      { id: '20261234', name: 'Student A' },
      { id: 'v00123456', name: 'Vee' },
      { id: '1', name: 'Li', aliases: ['lee@example.invalid'] },
      { id: '2', name: "Zoe O'Neill" },
      ...['3', '4'].map((id) => ({ id, name: 'Sam', group: 'Team 1' })),
      ...['5', '6'].map((id) => ({ id, name: 'Wei' })),
    ];
    const { submissions } = await read(folderOf({ ...tree, ...both('wei/', '8') }), roster);
    expect(submissions.map((it) => `${it.isEnrolled ? '' : '? '}${lineOf(it)}`)).toEqual([
      'Li [1]: 5 5',
      'Sam [3]: 7 7',
      'Sam [4]: 7 7',
      'Student A [20261234]: 1 1',
      '? Student A (20265678): 2 2',
      '? student_V00987654: 4 4',
      'Vee [v00123456]: 3 3',
      'Wei [5]: If wei is theirs, confirm that with an adjustment of the kind "upload".',
      'Wei [6]: If wei is theirs, confirm that with an adjustment of the kind "upload".',
      '? wei: 8 8',
      "Zoe O'Neill [2]: 6 6",
    ]);
    await expect(linesOf(tree, ['ada'])).rejects.toThrow('7 of the 7 uploads belong to nobody in roster.csv');
  });

  test('a missing or unreadable file affects only that file', async () => {
    expect(
      await linesOf({
        'ada/one.ts': 'a',
        'ada/twoo.ts': 'a',
        'bob/one.ts': 'b',
        'bob/two.ts': 'b'.repeat(1_000_001),
        'cy/lab.rar': 'c',
      }),
    ).toEqual([
      'ada: a | two.ts: the file `two.ts` is missing. Found twoo.ts: rename it to two.ts.',
      'bob: b | two.ts: the file is larger than 1 MB, too large for a program. Replace it with the correct file.',
      'cy: The upload has none of the files for lab 03 (one.ts, two.ts), only lab.rar. ' +
        'Only zip, tar and tar.gz archives are opened.',
    ]);
  });

  test('a folder around the class is not a student, but the folder of the only student is', async () => {
    const tree = { ...both('all/lab/ada/', 'a'), ...both('all/lab/bob/', 'b') };
    expect((await exported(await zip(tree))).submissions.map(lineOf)).toEqual(['ada: a a', 'bob: b b']);
    expect(await linesOf(tree, ['ada', 'bob'])).toEqual(['ada: a a', 'bob: b b']);
    await expect(linesOf(tree)).rejects.toThrow('If they are from different students, pass class/all/lab instead.');
    expect(await linesOf(both('ada/src/', 'a'))).toEqual(['ada: a a']);
  });

  test('every student has a safe and unique feedback folder', async () => {
    const names = ['Ada', 'ada', 'CON', '=1+1', '…', 'a\u001b[2Jb', 'é'.repeat(100)];
    const { submissions } = await exported(await zip(Object.assign({}, ...names.map((name) => both(`${name}/`, 'x')))));
    expect(submissions.map(({ folder }) => folder)).toEqual([
      '1-1',
      'a-2Jb',
      'Ada',
      'ada-2',
      '_CON',
      'é'.repeat(30),
      'student',
    ]);
    expect(submissions[1]?.name).toBe('a\\u{1b}[2Jb');
  });

  test('a wrong path gets a clear error', async () => {
    await expect(read('/nowhere')).rejects.toThrow('There is no folder or archive class.');
    await expect(read(folderOf({}))).rejects.toThrow('class contains no submissions.');
    await expect(read(folderOf(both('', 'a')))).rejects.toThrow('class is a single submission.');
    await expect(linesOf({ 'ada/x.ts': '', 'bob/x.ts': '' })).rejects.toThrow('Is 03-tiny the right lab?');
    await expect(exported('<html>')).rejects.toThrow('class is neither a folder nor a valid zip or tar archive.');
    expect((await read(folderOf({ ...both('ada/', 'a'), 'one.ts': '' }))).strays).toEqual([
      { label: 'one.ts', kind: 'work' },
    ]);
  });
});

// None of these archives can do harm: they only claim to be large, and their paths and links lead to nothing.
describe('an upload is refused with a reason, and the others are unaffected', async () => {
  const good = both('', 'x');
  const claiming = async (bytes: number, files: number) =>
    listed(await zip(Object.fromEntries(Array.from({ length: files }, (_, n) => [`${n}.bin`, 'x']))), (it) =>
      it.writeUInt32LE(bytes, 24),
    );
  const nested = async (depth: number): Promise<Buffer> =>
    zip(depth === 0 ? good : { 'in.zip': await nested(depth - 1) });
  const leaving = Buffer.from(
    (await zip({ ...good, 'up/note': '' })).toString('latin1').replaceAll('up/note', '../note'),
    'latin1',
  );
  // biome-ignore format: a table
  test.each<[string, Content, string]>([
    ['bob.zip', await zip({}), 'The upload is empty.'],
    ['bob.zip', await claiming(2_500_000_000, 4), 'The upload unpacks to more than 1 GB, far too much for a program.'],
    ['bob.zip', await zip({ 'a.zip': await claiming(6e8, 1), 'b.zip': await claiming(6e8, 1) }), 'The upload unpacks to more than 1 GB'],
    ['bob.tgz', gzipSync(tar({ big: '' }, { size: 5e9 })), 'bob.tgz unpacks to more than 1 GB'],
    ['bob.tgz', gzipSync(Buffer.concat([tar(good), Buffer.alloc(17_000_000)])), 'bob.tgz is damaged'],
    ['bob.tgz', gzipSync(gzipSync(tar(good))), 'bob.tgz is damaged'],
    ['bob.zip', listed(await zip(both('', 'more than it claims')), (it) => it.writeUInt32LE(1, 24)), 'bob.zip/one.ts is damaged'],
    ['bob.zip', await zip(both('a/'.repeat(100), 'x')), 'is nested in too many folders.'],
    ['bob.zip', await zip({ 'one.ts': ' \n' }), 'There is nothing in bob.zip/one.ts.'],
    ['bob.zip', await nested(3), 'is nested in too many archives.'],
    ['bob.zip', leaving, 'bob.zip/../note has a path that points outside its folder.'],
    ['bob.tar', tar({ ...good, '/nowhere/note': '' }), 'has a path that points outside its folder.'],
    ['bob.tar', tar({ 'one.ts': '' }, { type: 'SymbolicLink', linkpath: 'nothing' }), 'bob.tar/one.ts is a link'],
    ['bob.tar', tar({ 'one.ts': '' }, { type: 'Link', linkpath: 'nothing' }), 'bob.tar/one.ts is a link'],
    ['bob.zip', listed(await zip(good), (it) => it.writeUInt16LE(0o120777, 40)), 'bob.zip/one.ts is a link'],
    ['bob.zip', listed(await zip(good), (it) => it.writeUInt16LE(1, 8)), 'bob.zip/one.ts is encrypted.'],
    ['bob.zip', (await zip(good)).subarray(0, 50), 'bob.zip is damaged, or is not a zip or tar archive.'],
    ['bob.tar', tar(both('', 'x'.repeat(2000))).subarray(0, 4000), 'bob.tar is damaged'],
  ])('%s %#', async (name, content, words) => {
    const lines = await linesOf({ ...both('ada/', 'a'), [name]: content, ...both('cy/', 'c') });
    expect(lines).toEqual(['ada: a a', expect.stringContaining(words), 'cy: c c']);
  });

  test("an empty folder, and a link to another student's file", async () => {
    const folder = folderOf({ ...both('ada/', 'a'), 'bob/two.ts': 'b' });
    symlinkSync('../ada/one.ts', join(folder, 'bob/one.ts'));
    mkdirSync(join(folder, 'cy'));
    mkdirSync(join(folder, 'ada/node_modules'));
    symlinkSync('nothing', join(folder, 'ada/node_modules/tool')); // as npm makes them
    for (const name of ['.DS_Store', 'Thumbs.db', 'desktop.ini']) writeFileSync(join(folder, name), '');
    expect((await read(folder)).strays).toEqual([]);
    expect((await read(folder)).submissions.map(lineOf)).toEqual([
      'ada: a a',
      'bob: one.ts is a link or a special file.',
      'cy: The upload is empty.',
    ]);
  });
});

describe('exports', () => {
  test('Moodle: with and without folders, old and new', async () => {
    const { platform, submissions } = await exported(
      await zip({
        ...both('Ada Lovelace_11_assignsubmission_file/', 'a'),
        'Ada Lovelace_11_assignsubmission_onlinetext/onlinetext.html': '',
        'Ada Lovelace_12_assignsubmission_file_/lab.zip': await zip(both('lab/', 'b')),
        '李 雷_13_assignsubmission_file_lab_3_1_x.zip': await zip(both('', 'l')),
      }),
    );
    expect([platform, ...submissions.map(lineOf)]).toEqual([
      'moodle',
      'Ada Lovelace [11]: a a',
      'Ada Lovelace [12]: b b',
      '李 雷 [13]: l l',
    ]);
    expect(submissions[0]?.returned?.name).toBe('Ada Lovelace_11_assignsubmission_file_');
  });

  test('Canvas: late, repeated and anonymous uploads', async () => {
    const { platform, submissions } = await exported(
      await zip({
        'lovelaceada_LATE_7_99_one.ts': 'old',
        'lovelaceada_LATE_7_101_one-1.ts': 'a',
        'lovelaceada_LATE_7_100_two.ts': 'a',
        'ивановиван_8_50_lab_3_2.zip': await zip(both('', 'i')),
        'hoppergrace_9_text.html': '',
        ...Object.fromEntries(
          Array.from({ length: 9 }, (_, n) => [`lovelaceada_LATE_7_${n}_${n}_assignsubmission_file`, '']),
        ),
        'anon_aB3xZ_60_one.ts': 'n',
        'anon_aB3xZ_61_two.ts': 'n',
      }),
    );
    expect([platform, ...submissions.map(lineOf)]).toEqual([
      'canvas',
      'anon [aB3xZ]: n n',
      'hoppergrace [9]: The upload has none of the files for lab 03 (one.ts, two.ts), only text.html.',
      'lovelaceada [7] late: a a | one-1.ts was graded instead of one.ts, which has different contents.',
      'ивановиван [8]: i i',
    ]);
  });

  test.each([
    ['ada_2027_03_01', 'bob_2027_03_01'],
    ['lab_1_7_ada', 'lab_1_8_bob'],
  ])('%s and %s are not from Canvas', async (one, other) => {
    const tree = { [`${one}.zip`]: await zip(both('', 'a')), [`${other}.zip`]: await zip(both('', 'b')) };
    expect(await linesOf(tree)).toEqual([`${one}: a a`, `${other}: b b`]);
  });

  test('Gradescope: groups, times, and metadata in several documents', async () => {
    const entry = (number: number, at: string, ...names: string[]) =>
      `submission_${number}:\n  :submitters:\n` +
      `${names.map((name) => `  - :name: ${name}\n    :sid: '007'\n    :email: ${name}@example.edu\n`).join('')}  ` +
      `:created_at: ${at}\n`;
    const metadata =
      '---\n' +
      `${entry(1, '2027-03-01 23:59:00.123456000 -08:00', 'Cy', 'Ada').replace('name: Cy', 'name: !binary Q3k=')}` +
      `...\n${entry(2, '2027-03-02 08:00:01.000000000 Z', 'Bob')}`;
    const { platform, submissions } = await exported(
      await zip({
        'assignment_5_export/submission_metadata.yml': metadata,
        ...both('assignment_5_export/submission_1/', 'g'),
        ...both('assignment_5_export/submission_2/src/', 'b'),
      }),
    );
    expect([platform, ...submissions.map(lineOf)]).toEqual([
      'gradescope',
      'Ada [Ada@example.edu]: g g',
      'Bob [Bob@example.edu]: b b',
      'Cy [Cy@example.edu]: g g',
    ]);
    expect(submissions[0]?.submitted).toEqual({ clock: Date.parse('2027-03-01T23:59Z'), offset: -8 * 3_600_000 });
    expect(submissions.map(({ team }) => team)).toEqual(['ada@example.edu', 'bob@example.edu', 'ada@example.edu']);
  });
});
