/** From attempts whose owners are given to one submission for each student. */
import { describe, expect, test } from 'vitest';
import { loadManifest } from '../../../grading/loader/load-manifest.ts';
import type { Found } from '../../../grading/work/versions.ts';
import type { Member } from '../roster/roster.ts';
import { isBelow, type ReadAttempt, readAttempt } from './attempts.ts';
import type { Stray } from './batch.ts';
import type { Part, Platform, Upload } from './layouts.ts';
import type { Owners } from './owners.ts';
import { type Submission, submissionsOf, takeFileName } from './submission.ts';

interface Details extends Partial<Upload> {
  readonly batch?: number;
  readonly platform?: Platform;
  /** One for each version, in a folder of that name. Default: a program that no other attempt has. */
  readonly programs?: readonly string[];
}

function foundOf(program: string): Found {
  if (program === 'refused') return { kind: 'refused', why: 'It is empty.' };
  const handIn = { files: [['a.ts', program] as const], problems: [] };
  return { kind: 'found', handIn, choices: [], remarks: [], isSkeleton: program.startsWith('skeleton') };
}

/** `label`: the uploaders, joined by +, and then perhaps a space and anything else. */
function attempt(
  label: string,
  { batch = 0, platform = 'folders', programs = [label], ...rest }: Details = {},
): ReadAttempt {
  const ids = label.replace(/ .*/, '').split('+');
  const upload = { students: ids.map((id) => ({ name: id, id, keys: [id] })), number: 0, ...rest };
  const versions = programs.map((it) => ({
    found: foundOf(it),
    path: `${label}/${it}`,
    files: ['a.ts', 'b.ts'].map((name) => `${label}/${it}/${name}`),
  }));
  const parts = [{ top: label, label, upload, entries: [] }] as const;
  return { batch, platform, label, upload, parts, versions: versions as unknown as ReadAttempt['versions'] };
}

const member = (id: string, rest: Partial<Member> = {}): Member => ({ id, name: id, aliases: [], ...rest });
const ada = member('ada');
const bob = member('bob');
const pair = [ada, bob].map((it) => ({ ...it, group: 'Red' }));

/** "ada" is certain, and so is her second attempt "ada2". "ada?" is a guess, and "ada?bob?" has two candidates. */
const ownersAmong =
  (all: Member[]): Owners =>
  ({ name }) => {
    const named = all.filter(({ id }) => name.includes(id));
    const members = all.filter((it) => named.some(({ id, group }) => (group ?? id) === (it.group ?? it.id)));
    if (members.length === 0) return { kind: 'unknown', isUnlisted: name === 'unlisted' };
    if (name.includes('?')) return { kind: 'guessed', candidates: members, why: 'Perhaps.' };
    return {
      kind: 'certain',
      members,
      reading: name === 'ada2' ? { stem: 'ADA', number: 2, isLate: false } : undefined,
    };
  };

function submit(attempts: ReadAttempt[], members?: Member[], paths?: Record<string, string>, strays: Stray[] = []) {
  const claims = paths && {
    claims: new Map(Object.entries(paths).map(([id, path]) => [id, { path, place: 'a.csv:2' }])),
  };
  return submissionsOf(attempts, { members, owners: members && ownersAmong(members), strays, ...claims });
}

const sentencesOf = ({ found }: Submission) => (found.kind === 'found' ? found.choices.join(' ') : found.why);

/** "ID: UPLOAD", and the guesses in brackets. */
const summaryOf = (...given: Parameters<typeof submit>) =>
  submit(...given)
    .map(({ id, upload = '-', guesses }) => `${id}: ${upload}${guesses ? ` [${guesses.map(({ path }) => path)}]` : ''}`)
    .join('; ');

describe('the attempt that counts', () => {
  const canvas = { platform: 'canvas' } as const;
  const gradescope = { platform: 'gradescope' } as const;
  const same = { programs: ['x'] };
  const latest = 'ada A is the latest attempt and was used instead of ada B.';
  const earlier = 'ada A was used instead of ada B.';

  test.each<[string, Details, Details, string]>([
    ['has the higher number', { number: 2 }, { number: 1 }, latest],
    ['is in the later batch', { batch: 2 }, { batch: 1, number: 5 }, latest],
    ['has the higher number on Canvas', { ...canvas, number: 2 }, { ...canvas, number: 1, batch: 1 }, latest],
    ['has the higher number on Gradescope', { ...gradescope, number: 2 }, { ...gradescope, batch: 1 }, latest],
    ['is in the later export', { ...canvas, batch: 2 }, { ...canvas, batch: 1 }, latest],
    ['came by email after the export', { batch: 1 }, { ...canvas, number: 5 }, latest],
    ['is not the skeleton', {}, { number: 1, programs: ['skeleton'] }, earlier],
    ['is the last skeleton', { number: 1, programs: ['skeleton'] }, { programs: ['skeleton'] }, latest],
    ['is the last, even without a program', { number: 1, programs: ['refused'] }, {}, `It is empty. ${latest}`],
    ['is not a repetition', same, { ...same, batch: 1 }, ''],
    ['is not a repetition of two versions', { programs: ['x', 'y'] }, { programs: ['y', 'x'], batch: 1 }, ''],
    ['adds a version', { programs: ['x', 'y'], batch: 1 }, same, latest],
    ['changes a version', { programs: ['x', 'y'], batch: 1 }, { programs: ['x', 'z'] }, latest],
  ])('%s', (_, winner, loser, sentences) => {
    const attempts = [attempt('ada A', winner), attempt('ada B', loser)];
    for (const order of [attempts, attempts.toReversed()]) {
      const submissions = submit(order, [ada]);
      expect(submissions).toMatchObject([{ upload: 'ada A', entries: { used: ['ada A'], superseded: ['ada B'] } }]);
      expect(submissions.map(sentencesOf)).toEqual([sentences]);
    }
  });

  test('is the last if all are the skeleton', () => {
    const attempts = [1, 2, 3].map((number) => attempt(`ada ${number}`, { number, programs: [`skeleton ${number}`] }));
    expect(summaryOf(attempts, [ada])).toBe('ada: ada 3');
  });

  test('is open if different programs are equally old', () => {
    const attempts = [
      attempt('ada C', { programs: ['skeleton'] }),
      attempt('ada B', { ...canvas, number: 5 }),
      attempt('ada A'),
    ];
    expect(submit(attempts, [ada])).toMatchObject([
      {
        versions: [{ path: 'ada A/ada A' }, { path: 'ada B/ada B' }],
        found: { choices: ['ada A was used instead of ada C, ada B.'] },
      },
    ]);
    expect(submit([attempt('ada A', same), attempt('ada B', same)], [ada])[0]?.versions).toBeUndefined();
  });

  test('is open if the members of a group disagree', () => {
    const after = (label: string, details: Details, members: Member[] = pair) =>
      submit([attempt('ada2', { ...same, batch: 1 }), attempt(label, details)], members)[0];
    for (const details of [{}, { ...canvas, batch: 1 }])
      expect(after('bob', details)).toMatchObject({
        found: { kind: 'refused', why: expect.stringContaining('group Red') },
        versions: [{ files: {} }, { files: {} }],
      });
    for (const details of [same, canvas, { programs: ['skeleton'] }, { programs: ['refused'] }])
      expect(after('bob', details)?.found.kind).toBe('found');
    expect(after('ada', { batch: 1 })).toMatchObject({ upload: 'ada2', versions: undefined });
    expect(after('bob+ada', {}, [ada, bob])?.found.kind).toBe('found');
  });
});

describe('an upload without a certain owner', () => {
  test('counts for nobody on the roster', () => {
    const attempts = [attempt('ada?bob?', { platform: 'gradescope' }), attempt('ada?', { programs: ['x', 'y'] })];
    const [first, , standIn] = submit(attempts, [bob, ada]);
    expect(first).toMatchObject({
      team: 'ada',
      found: { kind: 'missing', why: expect.stringContaining('If ada?bob? or ada?/x or ada?/y is theirs') },
      guesses: [{ why: 'It is from ada?bob?, ada?bob?. Perhaps.' }, { why: 'Perhaps.' }, {}],
      unclaimed: ['ada?', 'ada?bob?'],
    });
    expect(standIn).toMatchObject({
      isEnrolled: false,
      aliases: [],
      unconfirmed: 'It may belong to bob or ada.',
      entry: undefined,
      lookalikes: [],
    });
    expect(submit([attempt('ada+ada?')], [ada])[0]?.guesses).toBeUndefined();
  });

  test('is offered to the closest name on the whole roster, and to nobody else in their place', () => {
    const roster = [member('adaline'), member('adalina-x'), bob];
    const closestWith = (...attempts: ReadAttempt[]) =>
      submit([attempt('eve'), attempt('adeline'), ...attempts], roster).flatMap(({ id, closest, unclaimed }) =>
        closest ? { id, closest, unclaimed } : [],
      );
    expect(closestWith()).toEqual([{ id: 'adaline', closest: ['adeline'], unclaimed: ['adeline', 'eve'] }]);
    // It may be a second upload, so it is still offered to her, but she does not wait for it.
    expect(closestWith(attempt('adaline'))).toEqual([{ id: 'adaline', closest: ['adeline'], unclaimed: undefined }]);
  });

  test("could be any missing student's, unless the platform rules that out", () => {
    const strays = [
      { kind: 'work', label: 'a.ts' },
      { kind: 'routine', label: 'index.html' },
    ] as Stray[];
    expect(submit([attempt('eve'), attempt('unlisted')], [ada], {}, strays)[0]?.unclaimed).toEqual(['a.ts', 'eve']);
    expect(submit([], [ada])).toEqual([
      {
        ...ada,
        isEnrolled: true,
        lookalikes: [],
        folder: 'ada',
        team: 'ada',
        found: { kind: 'missing', why: 'Nothing was handed in.' },
      },
    ]);
  });

  test("takes neither a student's id nor their folder", () => {
    expect(summaryOf([attempt('x', { students: [{ name: 'Eve', id: 'ada' }] })], [ada, bob])).toBe(
      'ada: -; bob: -; ada #2: x',
    );
    expect(submit([attempt('ADA')], [ada]).map(({ folder }) => folder)).toEqual(['ADA-2', 'ada']);
  });
});

describe('without a roster', () => {
  test.each<[Platform, Platform, number, string]>([
    ['folders', 'folders', 0, 'a: a 1; a #2: a 2'],
    ['folders', 'folders', 1, 'a: a 2'],
    ['gradescope', 'gradescope', 0, 'a: a 2'],
    ['moodle', 'moodle', 1, 'a: a 2'],
    ['moodle', 'folders', 1, 'a: a 2'],
    ['moodle', 'canvas', 1, 'a: a 1; a #2: a 2'],
  ])('the same id from %s, and from %s in batch %d, gives %s', (first, platform, batch, expected) => {
    expect(summaryOf([attempt('a 1', { platform: first }), attempt('a 2', { platform, batch })])).toBe(expected);
  });

  test('a later upload does not choose between twins', () => {
    expect(summaryOf([attempt('a 1'), attempt('a 2'), attempt('a 3', { batch: 1 })])).toBe(
      'a: a 1; a #2: a 2; a #3: a 3',
    );
    expect(summaryOf([attempt('a 1'), attempt('a 2', { batch: 1 }), attempt('a 3', { batch: 1 })])).toBe(
      'a: a 2; a #2: a 3',
    );
  });

  test('an account keeps its uploads, even if a folder has taken its id too', () => {
    const moodle = { platform: 'moodle' } as const;
    expect(summaryOf([attempt('a 1', moodle), attempt('a 2'), attempt('a 3', { ...moodle, batch: 1 })])).toBe(
      'a: a 3; a #2: a 2',
    );
  });

  test("a folder with a similar name is pointed out, but a platform's accounts are not", () => {
    const moodle = { platform: 'moodle' } as const;
    const attempts = [attempt('a', moodle), attempt('a-v2'), attempt('B', moodle), attempt('b', moodle)];
    expect(submit(attempts).map(({ lookalikes }) => lookalikes)).toEqual([['a-v2'], ['a'], [], []]);
  });
});

describe('an adjustment that names an upload', () => {
  test.each<[string[], Member[] | undefined, Record<string, string>, string]>([
    [['ada? 1', 'ada?? 2'], [ada, bob], { ada: 'ada? 1' }, 'ada: ada? 1; ada??: ada?? 2; bob: -'],
    [['ada?'], [ada, bob], { bob: 'ada?' }, 'ada: -; bob: ada?'],
    [['ada?', 'eve'], [ada, bob], { bob: 'eve' }, 'ada: - [ada?]; ada?: ada?; bob: eve'],
    [['ada?bob?'], [ada, bob], { ada: 'ada?bob?' }, 'ada: ada?bob?; bob: - [ada?bob?]'],
    [['xada?+xbob?'], [ada, bob], { ada: 'xada?+xbob?' }, 'ada: xada?+xbob?; bob: - [xada?+xbob?]'],
    [['ada?', 'bob'], pair, { ada: 'ada?' }, 'ada: ada?; bob: bob [ada?]'],
    [['eve'], [...pair, member('cy', { group: 'Blue' })], { bob: 'eve' }, 'ada: - [eve]; bob: eve; cy: -'],
    [['eve', 'bob'], pair, { ada: 'eve' }, 'ada: eve; bob: bob'],
    [['ada?+eve'], [ada, bob], { ada: 'ada?+eve' }, 'ada: ada?+eve; bob: -; eve: ada?+eve'],
    [['ada+eve'], [ada, bob], { bob: 'ada+eve' }, 'ada: ada+eve; bob: ada+eve'],
    [['ada'], [ada, bob], { bob: 'ada' }, 'ada: ada; bob: ada'],
    [['a', 'b'], undefined, { a: 'b' }, 'a: b'],
    [['a', 'b'], undefined, { a: 'b', b: 'a' }, 'a: b; b: a'],
  ])('settles no more than it says (%j, case %#)', (labels, members, claims, expected) => {
    expect(
      summaryOf(
        labels.map((it) => attempt(it)),
        members,
        claims,
      ),
    ).toBe(expected);
  });

  test('removes nobody who has an account or another upload', () => {
    expect(summaryOf([attempt('a'), attempt('b', { platform: 'moodle' })], undefined, { a: 'b' })).toBe('a: b; b: b');
    expect(summaryOf([attempt('a'), attempt('b'), attempt('b 2', { batch: 1 })], undefined, { a: 'b' })).toBe(
      'a: b; b: b 2',
    );
  });

  test('may choose a version, but must lead to a program', () => {
    const choosing = (path: string) => submit([attempt('ada', { programs: ['old', 'new'] })], [ada], { ada: path })[0];
    expect(choosing('ada')?.versions).toHaveLength(2);
    for (const path of ['ada\\new/', 'ada/new/b.ts'])
      expect(choosing(path)).toMatchObject({ found: foundOf('new'), versions: undefined, entries: { used: ['ada'] } });
    expect(() => choosing('ada/neww')).toThrow(/^a.csv:2: No upload.*Did you mean "ada\/new".*in a folder first/);
    expect(() => choosing('bob')).toThrow('No upload');
    expect(isBelow('ada', 'adam/a.ts')).toBe(false);
  });

  test('may choose one of the files that were handed in together', () => {
    const first = attempt('ada 1');
    const second = attempt('ada 2');
    const both: ReadAttempt = {
      ...first,
      parts: [...first.parts, ...second.parts],
      versions: [...first.versions, ...second.versions],
    };
    expect(submit([both], [ada], { ada: 'ada 2' })).toMatchObject([{ found: foundOf('ada 2'), versions: undefined }]);
  });

  test('leaves a guess open if any of those who get the upload is a partner', () => {
    const claims = { ada: 'ada?bob?', cy: 'ada?bob?' };
    expect(summaryOf([attempt('ada?bob?')], [ada, bob, member('cy')], claims)).toContain('bob: - [ada?bob?]');
  });

  test('may name any file of an attempt, even one without a program', () => {
    const program = attempt('ada');
    const whole: ReadAttempt = { ...program, parts: [...program.parts, ...attempt('ada notes').parts] };
    expect(summaryOf([whole], [ada], { ada: 'ada notes' })).toBe('ada: ada');
  });

  test('may choose an earlier attempt, whose time the roster then does not have', () => {
    const choosing = (path: string, details?: Details) =>
      submit([attempt('ada', details), attempt('ada2')], [ada], { ada: path })[0];
    expect(choosing('ada')).toMatchObject({
      hasLater: true,
      found: { choices: ['ada2 is newer, but an adjustment chooses ada.'] },
    });
    expect(choosing('ada2')?.hasLater).toBe(false);
    expect(choosing('ada', { submitted: { clock: 1 } })?.hasLater).toBe(false);
  });

  test('puts confirmed co-authors in one team, and changes the team of nobody else', () => {
    const teams = (label: string, members?: Member[]) =>
      submit(
        [label, 'ada', 'cy+di'].map((it) => attempt(it, { platform: 'gradescope' })),
        members,
        { ada: label },
      )
        .map(({ team }) => team)
        .join();
    const members = [ada, bob, member('cy'), member('di')];
    expect(teams('bob+aaa', members)).toBe('ada,ada,cy,cy');
    expect(teams('bob', members)).toBe('ada,bob,cy,cy');
    expect(teams('aaa+bob')).toBe('aaa,ada,aaa,cy,cy');
  });
});

describe('the time', () => {
  const at = (clock: number) => ({ submitted: { clock } });

  test("is the upload's, or else the student's, or else a partner's", () => {
    const members = [member('ada'), member('bob', at(2)), member('cy', at(3))];
    const times = (upload: ReadAttempt, claims = {}) =>
      submit([upload], members, claims).map((it) => it.submitted?.clock);
    expect(times(attempt('ada+bob+cy', at(1)))).toEqual([1, 1, 1]);
    expect(times(attempt('ada+bob+cy'))).toEqual([2, 2, 3]);
    expect(times(attempt('ada+bob+cy'), { cy: 'ada+bob+cy' })).toEqual([2, 2, 3]);
    expect(times(attempt('bob'), { cy: 'bob' })).toEqual([undefined, 2, 2]);
    expect(times(attempt('ada'), { cy: 'ada' })).toEqual([undefined, 2, 3]);
  });

  test.each<[string, Details, Member[] | undefined, string]>([
    ['ada', {}, [{ ...ada, isLate: true }], 'isLate'],
    ['ada', { isLate: false }, [{ ...ada, isLate: true }], ''],
    ['ada_late', {}, [ada], 'isLate'],
    ['ada_late', {}, [], 'mayBeLate'],
    ['ada_late', {}, undefined, 'mayBeLate'],
    ['ada', { batch: 1 }, [ada], 'isAdded'],
    ['ada', { batch: 1, platform: 'canvas' }, [ada], ''],
    ['ada_late', { batch: 1, platform: 'canvas', isLate: true }, [ada], 'isLate,isAdded'],
  ])('of %s, %j, with the roster %j is marked "%s"', (label, details, members, expected) => {
    const [submission] = submit([attempt(label, details)], members);
    expect((['isLate', 'mayBeLate', 'isAdded', 'hasLater'] as const).filter((it) => submission?.[it]).join()).toBe(
      expected,
    );
  });
});

describe('feedback', () => {
  const onMoodle = (label: string, feedbackName = `to ${label}`) =>
    attempt(label, { platform: 'moodle', feedbackName });
  const routes = (...given: Parameters<typeof submit>) =>
    submit(...given).map(({ returned }) => (returned ? `${returned.folder} ${returned.name}` : '-'));

  test("goes back only through a student's own upload", () => {
    expect(routes([onMoodle('ada'), attempt('ada 2', { batch: 1 }), onMoodle('eve')], [ada])).toEqual([
      'ada to ada',
      '-',
    ]);
    expect(routes([onMoodle('ada?')], [ada], { ada: 'ada?' })).toEqual(['ada to ada?']);
    for (const members of [[ada, bob], undefined])
      expect(routes([onMoodle('ada'), onMoodle('bob')], members, { ada: 'bob' })).toEqual(['ada to ada', 'bob to bob']);
  });

  test("for a group is sent once, from the group's own folder", () => {
    expect(routes([onMoodle('ada')], pair)).toEqual(['group-Red to ada', '-']);
    expect(routes([onMoodle('ada')], pair.slice(0, 1))).toEqual(['ada to ada']);
    expect(submit([onMoodle('ada')], pair)[1]).toMatchObject({
      group: 'Red',
      team: 'ada',
      entry: undefined,
      isDefaultGroup: false,
    });
    expect(submit([onMoodle('ada', '')], pair)[0]).toMatchObject({ returned: undefined, isDefaultGroup: true });
    expect(submit([onMoodle('ada', '')], [ada])[0]).toMatchObject({ entry: { keys: ['ada'] }, isDefaultGroup: false });
  });

  test('has a folder whose name is safe and unique', () => {
    const taken = new Set<string>();
    const folders = {
      '../Zoë / Li..': 'Zoë-Li',
      '🚀': 'student',
      '🔥': 'student-2',
      Student: 'Student-3',
      COM1: '_COM1',
      'lpt1.a': '_lpt1.a',
      bacon: 'bacon',
      conny: 'conny',
      ['x'.repeat(31)]: 'x'.repeat(30),
    };
    for (const [name, folder] of Object.entries(folders)) expect(takeFileName({ name, id: name }, taken)).toBe(folder);
    expect(takeFileName({ name: '🚀', id: '7' }, taken)).toBe('7');
  });
});

describe('reading an attempt', () => {
  const lab = loadManifest('00-warm-up');
  const part = (top: string, paths: string[], upload: Partial<Upload> = {}): Part => ({
    top,
    label: top,
    upload: { students: [], number: 0, ...upload },
    entries: paths.map((it) => ({ path: (top + it).split('/'), size: 1, bytes: Buffer.from(`f('${top}${it}');`) })),
  });
  const read = (...parts: [Part, ...Part[]]) => readAttempt({ batch: 0, platform: 'folders', parts }, lab);
  const pathsIn = (...parts: [Part, ...Part[]]) =>
    read(...parts)
      .versions.map(({ path }) => path)
      .sort();

  test('gives each version the shortest path that leads only to it', () => {
    expect(pathsIn(part('ada', ['/src/client.ts']))).toEqual(['ada']);
    expect(pathsIn(part('ada', ['/client.ts', '/in/a/client.ts', '/b/client.ts']))).toEqual([
      'ada/b',
      'ada/client.ts',
      'ada/in/a',
    ]);
    expect(
      pathsIn(part('2', [''], { file: 'notes.pdf' }), {
        ...part('1', [''], { file: 'client.ts' }),
        label: 'batch 2/1',
      }),
    ).toEqual(['batch 2/1']);
  });

  test("keeps a platform's name for the upload out of the feedback", () => {
    const mentionsName = (top: string, upload = {}) => {
      const [{ found }] = read(part(top, ['/a/client.ts', '/b/client.ts'], upload)).versions;
      return found.kind === 'found' && found.choices.join().includes('ada');
    };
    expect([mentionsName('ada.zip'), mentionsName('ada'), mentionsName('ada.zip', { feedbackName: 'x' })]).toEqual([
      true,
      false,
      false,
    ]);
  });

  test('makes it late if any of its files is', () => {
    expect(read(part('2', []), part('1', [], { isLate: true })).upload.isLate).toBe(true);
    expect(read(part('1', [])).upload.isLate).toBeUndefined();
  });
});
