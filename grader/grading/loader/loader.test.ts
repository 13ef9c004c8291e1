import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { courseOf, type Files, manifest, propertyTest, tiny } from '#dev/tiny-course';
import { PORTING_ADVICE } from '../../engine/base/porting.ts';
import { CourseError, UsageError } from '../course/errors.ts';
import { sourceHash, suiteHash } from './hash.ts';
import { labFolders, listLabs, resolveLab } from './labs.ts';
import { loadManifest } from './load-manifest.ts';
import { loadSuite } from './load-suite.ts';
import { loadVariants, variantProblems } from './load-variants.ts';
import { type ProgramSource, readProgram } from './read-program.ts';

const LAB = '03-tiny';

/** The name and message of the error that `act` throws. */
async function refusal(act: () => unknown): Promise<string> {
  try {
    await act();
  } catch (error) {
    if (error instanceof CourseError || error instanceof UsageError) return `${error.name}: ${error.message}`;
    throw error;
  }
  return 'nothing was thrown';
}

describe('which lab the user means', () => {
  const labs = ['00-warm-up', '01-lamport-clock', '05-raft-election', '06-raft-log'];
  const root = () =>
    courseOf(Object.fromEntries([...labs, 'notes', '7-odd'].map((id) => [`labs/${id}/lab.json`, '{}'])));

  test('the labs are listed in the order of their folders', () => {
    expect(labFolders(root())).toEqual(labs);
  });

  test.each([
    ['01', '01-lamport-clock'],
    ['1', '01-lamport-clock'],
    ['0', '00-warm-up'],
    ['01-lamport-clock', '01-lamport-clock'],
    ['lamport', '01-lamport-clock'],
    ['Lamport-Clock', '01-lamport-clock'],
    ['./labs/01-lamport-clock/', '01-lamport-clock'],
    ['election', '05-raft-election'],
  ])('%s → %s', (word, id) => expect(resolveLab(word, root())).toBe(id));

  const all = `Available labs: ${labs.join(', ')}.`;
  test.each([
    ['lamprot', `There is no lab "lamprot". Did you mean 01-lamport-clock? ${all}`],
    ['9', `There is no lab "9". ${all}`],
    ['', `There is no lab "". ${all}`],
    ['raft', '"raft" could mean 05-raft-election or 06-raft-log. Type its number: 05 or 06.'],
  ])('%s is refused', async (word, words) => {
    expect(await refusal(() => resolveLab(word, root()))).toBe(`UsageError: ${words}`);
  });
});

describe('lab.json', () => {
  const [a, b, c] = manifest.parts;

  test.each<[name: string, text: string | Uint8Array, problems: string[]]>([
    ['a field that is missing', JSON.stringify({ ...manifest, title: undefined }), ['title is missing.']],
    [
      'a misspelt field',
      JSON.stringify({ ...manifest, huors: 2 }),
      ['huors is not a field of a manifest. Did you mean "hours"?'],
    ],
    [
      'several at once',
      JSON.stringify({ ...manifest, hours: '2', order: -1 }),
      ['order must be at least 0, but it is -1.', 'hours must be an integer, but it is "2".'],
    ],
    ['a newer format', JSON.stringify({ ...manifest, format: 2 }), ['format must be 1, but it is 2.']],
    [
      'points that are no number',
      JSON.stringify({ ...manifest, parts: [{ ...a, points: { safe: '60' } }, b] }),
      ['parts[0].points.safe must be an integer, but it is "60".'],
    ],
    [
      'a property that is not kebab-case',
      JSON.stringify({ ...manifest, parts: [{ ...a, points: { 'Is Safe': 60 } }, b] }),
      ['parts[0].points has the key "Is Safe", but its keys must match ^[a-z0-9]+(-[a-z0-9]+)*$.'],
    ],
    [
      'a path for a file',
      JSON.stringify({ ...manifest, handIn: ['../one.ts'] }),
      ['handIn[0] must match ^[a-z0-9-]+\\.ts$, but it is "../one.ts".'],
    ],
    [
      'a reference to no hand-in file',
      JSON.stringify({ ...manifest, reference: ['three.ts'] }),
      ['reference names three.ts, which is not in handIn.'],
    ],
    [
      'a file twice',
      JSON.stringify({ ...manifest, handIn: ['one.ts', 'one.ts'] }),
      ['handIn names the same thing twice, at [0] and [1].'],
    ],
    [
      'no hints',
      JSON.stringify({ ...manifest, parts: [{ ...a, hints: [] }, b] }),
      ['parts[0].hints must not be empty.'],
    ],
    [
      "another folder's id",
      JSON.stringify({ ...manifest, id: '04-tiny' }),
      ['id must be the name of its folder, "03-tiny", but it is "04-tiny".'],
    ],
    [
      'two parts of one id',
      JSON.stringify({ ...manifest, parts: [a, { ...b, id: 'A' }] }),
      ['parts has two parts with the id "A".'],
    ],
    [
      'points for nothing',
      JSON.stringify({ ...manifest, parts: [a, b, { ...c, points: {} }] }),
      ['parts[2].points is empty.'],
    ],
    [
      '99 points',
      JSON.stringify({ ...manifest, parts: [{ ...a, points: { safe: 59 } }, b] }),
      [
        'the points for all non-bonus parts must add up to 100, but they add up to 99. ' +
          'When you take points from one rule, give them to another.',
      ],
    ],
    ['an array', '[]', ['the whole file must be an object, but it is [].']],
  ])('%s', async (_, text, problems) => {
    const root = courseOf(tiny({ 'labs/03-tiny/lab.json': text }));
    const lines = ['labs/03-tiny/lab.json is not a valid manifest:', ...problems.map((problem) => `  ${problem}`)];
    lines.push('grader/grading/course/manifest.ts describes the format.');
    expect(await refusal(() => loadManifest(LAB, root))).toBe(`CourseError: ${lines.join('\n')}`);
  });

  test.each<[name: string, text: string | Uint8Array, words: string]>([
    ['a comma too many', '{\n  "format": 1,\n}', 'labs/03-tiny/lab.json is not valid JSON at line 3, column 1.'],
    ['cut off', '{\n  "format": 1', 'labs/03-tiny/lab.json is not valid JSON at line 2, column 14.'],
    ['UTF-16', new Uint8Array([0xff, 0xfe, 0x7b, 0]), 'labs/03-tiny/lab.json is saved as UTF-16'],
  ])('%s', async (_, text, words) => {
    const root = courseOf(tiny({ 'labs/03-tiny/lab.json': text }));
    expect(await refusal(() => loadManifest(LAB, root))).toContain(`CourseError: ${words}`);
  });

  test('no lab.json', async () => {
    expect(await refusal(() => loadManifest('09-none', courseOf({})))).toContain(
      'CourseError: labs/09-none/lab.json is missing',
    );
  });

  test('a byte order mark and CRLF are ignored', () => {
    const text = `\ufeff${JSON.stringify(manifest, null, 2).replaceAll('\n', '\r\n')}`;
    expect(loadManifest(LAB, courseOf(tiny({ 'labs/03-tiny/lab.json': text })))).toEqual(manifest);
  });
});

describe('programs', () => {
  const filesOf = async (source: ProgramSource, root: string) => {
    const { label, files } = readProgram(LAB, source, root, root);
    return { label, ...Object.fromEntries(files) };
  };

  test('each kind has the right files', async () => {
    const root = courseOf(tiny({ 'mine/one.ts': '\ufeffexport const one = 5;\r\n', 'mine/secret.ts': 'x' }));
    const of = (source: ProgramSource) => filesOf(source, root);
    expect([
      await of({ kind: 'handed-in' }),
      await of({ kind: 'folder', path: 'mine' }),
      await of({ kind: 'solution' }),
      await of({ kind: 'variant', id: 'off-by-one' }),
      await of({ kind: 'alternative', id: 'other' }),
    ]).toEqual([
      { label: 'handed in', 'one.ts': 'export const one = 0;\n', 'two.ts': 'export const two = 0;\n' },
      { label: 'mine', 'one.ts': 'export const one = 5;\n' },
      {
        label: 'solution',
        'one.ts': 'export const one = 1;\nexport const more = 1;\n',
        'two.ts': 'export const two = 2;\n',
      },
      {
        label: 'variant off-by-one',
        'one.ts': 'export const one = 2;\nexport const more = $&;\n',
        'two.ts': 'export const two = 3;\n',
      },
      {
        label: 'alternative other',
        'one.ts': 'export const one = 1;\nexport const more = 1;\n',
        'two.ts': 'export const two = 1 + 1;\n',
      },
    ]);
  });

  test('files that the lab gives are in every program, and no submission can replace them', async () => {
    const lab = JSON.stringify({ ...manifest, given: ['actor.ts'] });
    const changes = { 'labs/03-tiny/lab.json': lab, 'mine/one.ts': 'mine', 'mine/actor.ts': 'mine' };
    const root = courseOf(tiny({ ...changes, 'labs/03-tiny/tests/actor.ts': 'given' }));
    const variant = { kind: 'variant', id: 'off-by-one' } as const;
    for (const source of [{ kind: 'folder', path: 'mine' }, { kind: 'solution' }, variant] as const)
      expect(await filesOf(source, root)).toMatchObject({ 'actor.ts': 'given' });
    const { given } = readProgram(LAB, variant, root, root);
    expect(given).toEqual(['actor.ts']);
    expect(await refusal(() => readProgram(LAB, { kind: 'solution' }, '.', courseOf(tiny(changes))))).toBe(
      'CourseError: labs/03-tiny/tests/actor.ts is missing.',
    );
  });

  test('every program also has the reference versions of the files that others are judged with', async () => {
    const lab = JSON.stringify({ ...manifest, reference: ['one.ts', 'two.ts'] });
    const two = "import { one } from './one.ts';\nexport const two = one + 1;\n";
    const changes = { 'labs/03-tiny/lab.json': lab, 'mine/one.ts': 'mine', 'solutions/03-tiny/two.ts': two };
    const mine = readProgram(LAB, { kind: 'folder', path: 'mine' }, courseOf(tiny(changes)), courseOf(tiny(changes)));
    expect(mine.given).toEqual(['reference-one.ts', 'reference-two.ts']);
    expect(Object.fromEntries(mine.files)).toEqual({
      'one.ts': 'mine',
      'reference-one.ts': 'export const one = 1;\nexport const more = 1;\n',
      'reference-two.ts': "import { one } from './reference-one.ts';\nexport const two = one + 1;\n",
    });
  });

  test("a reference file that is carried over unchanged comes from the earlier lab's solution", () => {
    const continues = { lab: '02-earlier', files: ['one.ts'], unchanged: true };
    const lab = JSON.stringify({ ...manifest, continues, reference: ['one.ts', 'two.ts'] });
    const root = courseOf(tiny({ 'labs/03-tiny/lab.json': lab, 'solutions/02-earlier/one.ts': 'earlier\n' }));
    const { files } = readProgram(LAB, { kind: 'handed-in' }, root, root);
    expect(files.get('reference-one.ts')).toBe('earlier\n');
    expect(files.get('reference-two.ts')).toBe('export const two = 2;\n');
  });

  test.each<[source: ProgramSource, words: string]>([
    [
      { kind: 'variant', id: 'off-by-won' },
      'UsageError: Lab 03-tiny has no variant "off-by-won". Did you mean off-by-one? Available: ' +
        'off-by-one, stale, twice.',
    ],
    [{ kind: 'alternative', id: 'x' }, 'UsageError: Lab 03-tiny has no alternative "x". Available: other.'],
    [
      { kind: 'variant', id: 'stale' },
      'CourseError: The edit of variant "stale" looks for "export const one = 7;\\n", which does not occur in ' +
        'solutions/03-tiny/one.ts. Has that file changed?',
    ],
    [
      { kind: 'variant', id: 'twice' },
      'CourseError: Two edits of variant "twice" overlap in solutions/03-tiny/two.ts, line 1.',
    ],
    [
      { kind: 'folder', path: 'nowhere' },
      'UsageError: There is no folder nowhere. Specify the folder that contains one.ts, two.ts.',
    ],
  ])('%j is refused', async (source, words) => {
    const root = courseOf(tiny());
    expect(await refusal(() => readProgram(LAB, source, root, root))).toBe(words);
  });

  test.each<[path: string, wrong: string]>([
    [
      'mine',
      'two.ts:0 the file `two.ts` is missing. The lab came with a skeleton of this file: ' +
        "put `two.ts` back, using the name listed in the lab's `lab.json`.",
    ],
    [
      'labs/03-tiny/one.ts',
      'one.ts:0 the file `one.ts` is missing. labs/03-tiny/one.ts is not a readable folder: ' +
        'unpack it, or give yourself permission to read it.',
    ],
    [
      'labs',
      'one.ts:0 the file `one.ts` is missing. Check labs/03-tiny: if that is the submission, grade that folder.',
    ],
    ['named', 'one.ts:0 the file `one.ts` is missing. Found One.ts: rename it to one.ts.'],
    [
      'empty',
      'one.ts:0 the file `one.ts` is missing. empty contains none of the files of lab 03-tiny. ' +
        'Is it the right folder, and the right lab?',
    ],
    [
      'wide',
      'one.ts:0 the file is saved as UTF-16. Save it again as UTF-8: ' +
        "PowerShell's `>` and some editors write UTF-16.",
    ],
    ['latin', 'one.ts:2 the file is not UTF-8. Save it again as UTF-8: an editor may have used an older encoding.'],
    ['huge', 'one.ts:0 the file is larger than 1 MB, too large for a program. Replace it with the correct file.'],
    ['dir', 'one.ts:0 the file is a folder, but must be a file. Replace it with the actual file.'],
    ['linked', 'one.ts:0 the file is a link that points outside its folder. Replace it with the actual file.'],
  ])('the submission %s is read, and its first problem is reported', (path, wrong) => {
    const root = courseOf(
      tiny({
        'mine/one.ts': 'export const one = 5;',
        'named/One.ts': '',
        'wide/one.ts': new Uint8Array([0xff, 0xfe, 0x61, 0]),
        'latin/one.ts': new Uint8Array([0x2f, 0x2f, 0x0a, 0x2f, 0x2f, 0xe9, 0x0a]),
        'huge/one.ts': ' '.repeat(1_000_001),
        'secret.txt': 'password',
      }),
    );
    for (const folder of ['empty', 'dir/one.ts', 'linked']) mkdirSync(join(root, folder), { recursive: true });
    symlinkSync(join(root, 'secret.txt'), join(root, 'linked/one.ts'));
    const { files, problems = [] } = readProgram(LAB, { kind: 'folder', path }, root, root);
    expect(problems.map(({ file, line, text, fix }) => `${file}:${line} ${text}. ${fix}`)[0]).toBe(wrong);
    expect([...files.keys(), ...problems.map(({ file }) => file)].sort()).toEqual(['one.ts', 'two.ts']);
  });

  test('a copy without solutions, and a solution without a file', async () => {
    const { 'solutions/03-tiny/two.ts': _, ...rest } = tiny();
    expect(await refusal(() => readProgram(LAB, { kind: 'solution' }, '.', courseOf(rest)))).toBe(
      'CourseError: solutions/03-tiny/two.ts is missing.',
    );
    const student = Object.fromEntries(Object.entries(tiny()).filter(([path]) => !path.startsWith('solutions')));
    for (const source of [{ kind: 'solution' }, { kind: 'variant', id: 'stale' }] as const) {
      expect(await refusal(() => readProgram(LAB, source, '.', courseOf(student)))).toContain(
        'UsageError: This copy of the course has no solution for lab 03-tiny',
      );
    }
  });
});

describe('suites and variants', () => {
  test('a valid lab', async () => {
    const root = courseOf(tiny());
    expect(listLabs(root)).toEqual([manifest]);
    const suite = await loadSuite(LAB, root);
    expect(suite.public.map(({ id }) => id)).toEqual(['safe-law']);
    expect(suite.hidden.map(({ id }) => id)).toEqual(['live-law', 'quick-law']);
    const { variants } = loadVariants(LAB, root);
    expect(variantProblems(variants, suite)).toEqual([]);
    expect(
      variantProblems(
        [
          { ...variants[0]!, caughtBy: 'live-law' },
          { ...variants[0]!, caughtBy: 'none' },
        ],
        suite,
      ),
    ).toEqual([
      'variant "off-by-one" should violate "safe", but the test "live-law" does not judge that rule.',
      'variant "off-by-one" should be caught by "none", but there is no such test.',
    ]);
  });

  test.each<[name: string, publicTests: string[], problems: string[]]>([
    [
      'two tests of one id',
      [propertyTest('safe-law', 'A', 'safe'), propertyTest('live-law', 'B', 'live')],
      ['two tests are called "live-law".'],
    ],
    [
      'an unknown part',
      [propertyTest('safe-law', 'A', 'safe'), propertyTest('x', 'Z', 'safe')],
      ['test "x" belongs to part "Z", which does not exist.'],
    ],
    [
      'a rule without points',
      [propertyTest('safe-law', 'A', 'safe'), propertyTest('x', 'A', 'saef')],
      ['test "x" judges "saef", which no part lists under "points". Did you mean "safe"?'],
    ],
    ['points that no test judges', [], ['"safe" has points in part A, but no test of that part judges it.']],
    [
      'a file that is not handed in',
      [propertyTest('safe-law', 'A', 'safe', 'messages.ts')],
      ['test "safe-law" uses messages.ts, which is not in handIn. Add it there, or correct the name in `roleOf`.'],
    ],
    [
      'one rule in two wordings',
      [propertyTest('safe-law', 'A', 'safe'), propertyTest('x', 'A', 'safe').replace('it is safe', 'be safe')],
      ['"safe" says one thing in test "safe-law" and another in test "x".'],
    ],
  ])('%s', async (_, publicTests, problems) => {
    const text = `export const publicTests = [${publicTests.join(', ')}];`;
    const root = courseOf(tiny({ 'labs/03-tiny/tests/public.suite.ts': text }));
    const head = 'CourseError: The tests of lab 03-tiny do not match labs/03-tiny/lab.json:';
    expect(await refusal(() => loadSuite(LAB, root))).toBe(
      [head, ...problems.map((problem) => `  ${problem}`)].join('\n'),
    );
  });

  test('an invalid suite is refused every time', async () => {
    const invalid = propertyTest('safe-law', 'A', 'safe').replace('check() {}', '');
    const root = courseOf(tiny({ 'labs/03-tiny/tests/public.suite.ts': `export const publicTests = [${invalid}];` }));
    await expect(loadSuite(LAB, root)).rejects.toThrow('check is missing');
    await expect(loadSuite(LAB, root)).rejects.toThrow('check is missing');
  });

  test('a suite that was valid is compared with the manifest as it is now', async () => {
    const root = courseOf(tiny());
    await loadSuite(LAB, root);
    writeFileSync(join(root, 'labs/03-tiny/lab.json'), JSON.stringify({ ...manifest, handIn: ['one.ts'] }));
    await expect(loadSuite(LAB, root)).rejects.toThrow('uses two.ts, which is not in handIn');
  });

  test('tests may use files that the lab gives', async () => {
    const lab = JSON.stringify({ ...manifest, given: ['actor.ts'] });
    const text = `export const publicTests = [${propertyTest('safe-law', 'A', 'safe', 'actor.ts')}];`;
    const root = courseOf(tiny({ 'labs/03-tiny/lab.json': lab, 'labs/03-tiny/tests/public.suite.ts': text }));
    expect((await loadSuite(LAB, root)).public).toHaveLength(1);
  });

  test.each([
    ['export const tests = [];', 'labs/03-tiny/tests/public.suite.ts must export a list called `publicTests`.'],
    ['export const publicTests = [{}];', 'labs/03-tiny/tests/public.suite.ts: publicTests[0] has no id.'],
    ["throw new Error('half written');", 'labs/03-tiny/tests/public.suite.ts cannot be loaded: half written'],
  ])('%s', async (text, words) => {
    const root = courseOf(tiny({ 'labs/03-tiny/tests/public.suite.ts': text }));
    expect(await refusal(() => loadSuite(LAB, root))).toBe(`CourseError: ${words}`);
  });

  test.each([
    ['tests/steps.ts', '', 'In labs/03-tiny/tests, move steps.ts to steps/index.ts.'],
    ['tests/public.suite.ts', "import { steps } from '#course'; steps.wait(1);", 'public.suite.ts cannot be loaded'],
    ['tests/public.suite.ts', "import { Violation } from '#course'; new Violation('No.', 1, 2);", 'takes its data'],
  ])('a lab for 1.0 is sent to the changelog: %s %s', async (path, text, words) => {
    const refused = await refusal(() => loadSuite(LAB, courseOf(tiny({ [`labs/03-tiny/${path}`]: text }))));
    expect(refused).toContain(words);
    expect(refused).toContain(PORTING_ADVICE);
  });

  test('invalid variants and alternatives', async () => {
    const variants =
      '=== a breaks x in y ()\n\n=== a breaks x in y ()\n@@ messages.ts\n-x\n+x\n\n=== b breaks\n@@ one.ts\n-x\n';
    const alternatives = '=== B, part Z\n';
    const of = (name: string, text: string) => courseOf(tiny({ [`solutions/03-tiny/evidence/${name}.diff`]: text }));
    expect((await refusal(() => loadVariants(LAB, of('variants', variants)))).split('\n')).toEqual([
      'CourseError: solutions/03-tiny/evidence/variants.diff:',
      '  "a breaks x in y ()" changes nothing: it is the solution.',
      '  "a breaks x in y ()" edits messages.ts, which is not handed in.',
      '  "a breaks x in y ()" has an edit that changes nothing in messages.ts.',
      '  "a breaks x in y ()" has the same id as another entry.',
      '  "b breaks" does not have the form ^(\\S+)(?: of (\\S+))? breaks (\\S+) in (\\S+) \\((.*)\\)$.',
    ]);
    expect((await refusal(() => loadVariants(LAB, of('alternatives', alternatives)))).split('\n')).toEqual([
      'CourseError: solutions/03-tiny/evidence/alternatives.diff:',
      '  "B, part Z" changes nothing: it is the solution.',
      '  "B, part Z" is for part Z, which the lab does not have.',
      '  "B, part Z" has an id that is not kebab-case.',
    ]);
    expect(await refusal(() => loadVariants(LAB, of('variants', '=== a breaks x in y ()\n@@ one.ts\nx\n')))).toContain(
      'has the line "x", which does not start with -, + or a space.',
    );
  });
});

describe("an alternative that continues an earlier lab's program", () => {
  const NEXT = '04-next';
  const next = { ...manifest, id: NEXT, handIn: ['one.ts', 'two.ts', 'new.ts'] };
  const continues = { lab: LAB, files: ['one.ts', 'two.ts'] };
  const read = (entry: string, changes: Files = {}) => {
    const root = courseOf(
      tiny({
        'labs/04-next/lab.json': JSON.stringify({ ...next, continues }),
        ...Object.fromEntries(next.handIn.map((name) => [`solutions/04-next/${name}`, 'next\n'])),
        'solutions/04-next/evidence/alternatives.diff': `=== a continues ${entry}`,
        ...changes,
      }),
    );
    return Object.fromEntries(readProgram(NEXT, { kind: 'alternative', id: 'a' }, root, root).files);
  };

  test("has that alternative's files, its own new ones, and otherwise this lab's solution", () => {
    expect(read('other, part A\n@@ new.ts\n+first\n+\n+second\n')).toEqual({
      'one.ts': 'next\n',
      'two.ts': 'export const two = 1 + 1;\n',
      'new.ts': 'first\n\nsecond\n',
    });
  });

  test("edits the earlier lab's files", () => {
    expect(read('other, part A\n@@ two.ts\n-export const two = 1 + 1;\n+2\n')['two.ts']).toBe('2\n');
    expect(read('solution, part A\n@@ one.ts\n-export const more = 1;\n')['one.ts']).toBe('export const one = 1;\n');
  });

  test.each<[entry: string, words: string, changes?: Files]>([
    ['others, part A\n', 'continues others, which lab 03-tiny does not have. Available: solution, other.'],
    ['other, part A\n@@ two.ts\n-next\n', 'does not occur in lab 03-tiny, alternative "other", two.ts.'],
    ['solution, part A\n@@ two.ts\n+more\n', 'looks for "", which does not occur in solutions/03-tiny/two.ts.'],
    ['other, part A\n', 'names no lab that this one continues', { 'labs/04-next/lab.json': JSON.stringify(next) }],
    [
      'other, part A\n',
      'Remove the folder alternatives/a.',
      { 'solutions/04-next/evidence/alternatives/a/new.ts': '' },
    ],
  ])('%j is refused: %s', async (entry, words, changes) => {
    expect(await refusal(() => read(entry, changes))).toContain(words);
  });
});

describe('hashes', () => {
  const baseline = suiteHashOf({});
  function suiteHashOf(changes: Parameters<typeof tiny>[0]) {
    return () => suiteHash(LAB, courseOf(tiny(changes)));
  }

  test('line endings, byte order marks and the order of files do not count', () => {
    const crlf = tiny()['labs/03-tiny/messages.ts']?.toString().replaceAll('\n', '\r\n') ?? '';
    expect(suiteHashOf({ 'labs/03-tiny/messages.ts': `\ufeff${crlf}` })()).toBe(baseline());
    const files = [
      ['one.ts', 'a\r\nb'],
      ['two.ts', 'c'],
    ] as const;
    const hash = sourceHash({ label: '', files: new Map(files) });
    expect(sourceHash({ label: 'x', files: new Map([...files].reverse()) })).toBe(hash);
    expect(
      sourceHash({
        label: '',
        files: new Map([
          ['one.ts', 'a\nb'],
          ['two.ts', 'c'],
        ]),
      }),
    ).toBe(hash);
    expect(
      sourceHash({
        label: '',
        files: new Map([
          ['one.ts', 'a\nb'],
          ['two.ts', 'd'],
        ]),
      }),
    ).not.toBe(hash);
    expect(sourceHash({ label: '', files: new Map([['one.ts', 'a\nb']]) })).not.toBe(hash);
  });

  test('the files that the tests import count; hand-in files and others do not', () => {
    expect(suiteHashOf({ 'labs/03-tiny/one.ts': 'x', 'labs/03-tiny/scratch.ts': 'x' })()).toBe(baseline());
    for (const path of [
      'labs/03-tiny/messages.ts',
      'labs/03-tiny/tests/public.suite.ts',
      'solutions/03-tiny/tests/index.ts',
    ]) {
      expect(suiteHashOf({ [path]: `${tiny()[path]}//` })(), path).not.toBe(baseline());
    }
  });

  test('points count; hints, achievements and the shares of a quick run do not', () => {
    const hashWith = (part: object, more: object = {}) => {
      const parts = [...manifest.parts.slice(0, 2), { ...manifest.parts[2], ...part }];
      return suiteHashOf({ 'labs/03-tiny/lab.json': JSON.stringify({ ...manifest, parts, ...more }) })();
    };
    expect(hashWith({ hints: ['Who?'], achievement: 'It works.' }, { quick: { one: 3 } })).toBe(baseline());
    expect(hashWith({ points: { quick: 11 } })).not.toBe(baseline());
  });
});
