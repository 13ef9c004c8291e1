/** Who owns an upload. `owners.test.ts` follows the answer through the commands. */
import { describe, expect, test } from 'vitest';
import type { Member, Roster, Sheet } from '../roster/roster.ts';
import type { Attempt, Platform, Uploader } from './layouts.ts';
import { isOnRoster, type Ownership, ownershipOn, ownersOn } from './owners.ts';

const member = (id: string, name: string, rest: Partial<Member> = {}): Member => ({ id, name, aliases: [], ...rest });
const uploader = (name: string, id = name): Uploader => ({ name, id });
const rosterOf = (members: Member[], platform?: Sheet['platform']): Roster => ({
  shown: 'roster.csv',
  members,
  hasTermIds: true,
  sheet: platform && ({ platform } as Sheet),
});
const attemptOf = (platform: Platform, students: Uploader[]): Attempt => ({
  batch: 0,
  platform,
  parts: [{ top: '', label: '', upload: { students, number: 0 }, entries: [] }],
});

/** The ids of the owners. A guess has a question mark. */
function summaryOf(owner: Ownership): string {
  if (owner.kind === 'unknown') return owner.isUnlisted ? 'unlisted' : 'unknown';
  return owner.kind === 'certain'
    ? owner.members.map(({ id }) => id).join()
    : `${owner.candidates.map(({ id }) => id)}?`;
}

const plain = rosterOf([
  member('martin', 'Paul Martin', { aliases: ['pm@uni'] }),
  member('20261234', 'Zoë Li'),
  member('tom', 'Tom Ash'),
  member('t2', 'Tom v2'),
  member('grace', 'Grace Hopper'),
  member('ash', '🚀'),
  member('55551', 'Sam Roe', { aliases: ['sam@uni'] }),
  member('55552', 'Sam Roe'),
  member('55553', 'Max Late'),
  member('ab12', 'Hopper', { aliases: ['ab12v2'] }),
]);

function expectOwner(platform: Platform, first: Uploader, others: Uploader[], expected: string, why?: string): void {
  const owner = ownershipOn(plain, platform, [first, ...others])(first);
  expect(summaryOf(owner), first.name).toBe(expected);
  if (why !== undefined)
    expect(owner, first.name).toMatchObject({ kind: 'guessed', why: expect.stringContaining(why) });
}

test("a folder's name is certain only if it cannot be somebody else's", () => {
  const convention = ['lab-1-grace (2)_late', 'lab-1-20261234'];
  const cases: [name: string, others: string[], expected: string, why?: string][] = [
    ['martin_late (2)', [], 'martin'],
    ['PM', [], 'martin'],
    ['_paul__martin', [], 'martin'],
    ['Paul Martin', ['paul_martin'], 'martin'],
    ['paul_martin', ['Paul Martin'], 'martin?', 'Another upload'],
    ['paulmartin', [], 'martin?', 'spells'],
    ['Zoe Li (2)', [], '20261234?', 'spells'],
    ['ash', [], 'ash'],
    ['Ash', [], 'tom,ash?', 'more than one'],
    ['Martin Field', [], 'martin?', 'Only part'],
    ['Martin Late', [], 'martin?', 'surname'],
    ['Max Late', [], '55553'],
    ['Paul Martin Jr', [], 'martin?'],
    ['Paul Martin (martin)', [], 'martin'],
    ['lab-1-martin', convention, 'martin'],
    ['lab-1-martin', ['lab-1-grace', 'lab-1-grace (2)'], 'martin?'],
    ['lab-1-martin-field', convention, 'martin?'],
    ['lab-1-tom', convention, 'unknown'],
    ['lab 20261234', [], '20261234'],
    ['Sam Roe 55552', [], '55552'],
    ['Tom Ash 20261234', [], '20261234,tom?'],
    ['Tom v2', [], 'tom,t2?'],
    ['ash', ['Grace Hopper', 'tom'], 'ash'],
    ['hopper', [], 'ab12'],
    ['Hopper grace', [], 'grace,ab12?'],
    ['ab12 v2', [], 'ab12'],
    ['lab ab12', [], 'ab12?'],
    ['55551 sam@uni', [], '55551'],
    ['Ada', [], 'unknown'],
  ];
  for (const [name, others, ...expected] of cases)
    expectOwner(
      'folders',
      uploader(name),
      others.map((it) => uploader(it)),
      ...expected,
    );
  expectOwner('folders', uploader('tom'), [uploader('tom', 'tom #2')], 'tom?');
  expect(['Ada', 'Zoe Li'].filter((it) => isOnRoster(plain, { students: [uploader(it)], number: 0 }))).toEqual([
    'Zoe Li',
  ]);
});

test("an ending is an attempt's, unless it is part of the student's name", () => {
  const ownerOf = ownershipOn(plain, 'folders', []);
  expect(ownerOf(uploader('grace (2)'))).toMatchObject({ reading: { number: 2 } });
  expect(ownerOf(uploader('lab 55553 (2)'))).toMatchObject({ reading: { number: 2 } });
  expect(ownerOf(uploader('55553 Max Late (2)'))).toMatchObject({ reading: { number: 2, isLate: false } });
});

test('an account needs an email address, or both a name and an id', () => {
  const numbered = { ...uploader('Li, Zoë', 'z@uni'), studentNumber: '20261234' };
  const cases: [Platform, Uploader, expected: string, why?: string][] = [
    ['gradescope', uploader('Grace Hopper', 'PM@uni'), 'martin'],
    ['gradescope', uploader('Martin Field', 'mf@uni'), 'unknown'],
    ['gradescope', uploader('Paul Martin', 'martin@other'), 'martin?', 'different email'],
    ['gradescope', uploader('Grace Hopper', 'gh@uni'), 'grace?', 'column "email"'],
    ['gradescope', uploader('Grace Kelly', 'grace@uni'), 'grace?'],
    ['gradescope', uploader('Grace Hopper', 'grace@uni'), 'grace'],
    ['gradescope', numbered, '20261234'],
    ['moodle', uploader('Grace Hopper', '7'), 'grace?', 'worksheet'],
    ['moodle', uploader('Eve', '20261234'), 'unknown'],
    ['canvas', uploader('martin', '7'), 'martin?', 'gradebook'],
    ['canvas', uploader('roesam', '55551'), '55551'],
  ];
  for (const [platform, first, ...expected] of cases) expectOwner(platform, first, [], ...expected);
  expectOwner('gradescope', numbered, [uploader('Li, Zoe', 'other@uni')], '20261234?', 'Another upload');
});

describe('in a class with groups', () => {
  const members = [
    member('1', 'Ann Lee', { platformId: '11', group: 'R&D  one' }),
    member('2', 'Bob', { platformId: '12', group: 'R&D  one' }),
    member('3', 'Cy', { platformId: '13', group: '2' }),
    member('4', 'Hidden', { platformId: '14', entry: { keys: ['Hidden'] } }),
    member('5', 'Di', { platformId: '15', group: 'Di' }),
  ];

  // An uploader is a name, or a name and an id.
  test.each<[Platform, string[], string]>([
    ['canvas', ['x:11', 'Cy:99'], '1,2 unlisted'],
    ['moodle', ['Ann B. Lee:11', 'Eve:12', 'Bob:99', 'Participant:14', 'Di:15'], '1 unlisted unlisted 4 5'],
    ['moodle', ['Ramp;D_one :7', 'Di:15', 'Eve:8'], '1,2 5 unknown'],
    ['moodle', ['RDone:7'], '1,2?'],
    ['moodle', ['Di:7', 'Di:8'], '5? 5?'],
    ['folders', ['2', '4'], '1,2,3? 4'],
    ['folders', ['2', '4 (2)', '5', 'Eve'], '1,2 4 5 unknown'],
    ['folders', ['2', 'R&D  one', 'Di'], '3 1,2 5'],
    ['folders', ['2', '4', 'Cy', 'r&d-one'], '1,2,3? 4 3 1,2'],
  ])('the uploads to %s from %j belong to %s', (platform, names, expected) => {
    const uploaders = names.map((it) => it.split(':')).map(([name = '', id]) => uploader(name, id));
    const roster = rosterOf(members, platform === 'canvas' || platform === 'moodle' ? platform : undefined);
    const { owners } = ownersOn(roster, [attemptOf(platform, uploaders)]);
    expect(uploaders.map((it) => summaryOf(owners(it, platform))).join(' ')).toBe(expected);
  });

  test("only Moodle's export says whether its groups hand in together, if there is one", () => {
    const ann = uploader('Ann Lee', '11');
    const group = uploader('R&D  one');
    const ownerOf = (platform: Platform, it: Uploader, ...others: Attempt[]) =>
      summaryOf(ownersOn(rosterOf(members, 'moodle'), [attemptOf(platform, [it]), ...others]).owners(it, platform));
    expect(ownerOf('moodle', ann, attemptOf('folders', [group]))).toBe('1');
    expect(ownerOf('folders', ann)).toBe('1');
    expect(ownerOf('folders', group)).toBe('1,2');
    expect(ownerOf('folders', ann, attemptOf('moodle', [uploader('Di', '15')]))).toBe('1,2');
  });
});

test.each<[Platform, string, RegExp]>([
  ['moodle', 'Eve', /^2 of the 3 uploads belong to nobody in roster.csv, such as "Eve".*--roster.$/],
  ['canvas', 'anon', /is anonymous.*--layout folders.$/],
  ['folders', 'Eve', /must contain a student's id/],
])('a roster that lacks most uploaders from %s is refused', (platform, name, advice) => {
  expect(() =>
    ownersOn(plain, [
      attemptOf(
        platform,
        [name, 'anon', 'Tom Ash'].map((it) => uploader(it)),
      ),
    ]),
  ).toThrow(advice);
});

test('it makes no difference whether the roster has "Ada Lovelace" or "Lovelace, Ada"', () => {
  const names = ['Ada Lovelace', 'Bob Stone', 'Li Wei', 'Li Wei'];
  const folders = names.flatMap((name) => [name, `${name} 1234560`, `1234561_${name}`, `lab ${name}`]);
  const ownersWith = (reversed: number) => {
    const written = names.map((name, nth) => (reversed & (1 << nth) ? name.replace(/(.+) (.+)/, '$2, $1') : name));
    const roster = rosterOf(written.map((name, nth) => member(`123456${nth}`, name)));
    return folders.map((name) => summaryOf(ownershipOn(roster, 'folders', [uploader(name)])(uploader(name))));
  };
  for (let reversed = 1; reversed < 2 ** names.length; reversed++) expect(ownersWith(reversed)).toEqual(ownersWith(0));
});

test('if Moodle has a folder for each student, nobody has a group, not even those without an upload', () => {
  const named = [member('a', '李 明', { platformId: '1', group: 'Team' }), member('b', 'Bob', { group: 'Team' })];
  const upload = uploader('Team-李 明', '1');
  const { owners, members } = ownersOn(rosterOf(named, 'moodle'), [attemptOf('moodle', [upload])]);
  expect(summaryOf(owners(upload, 'moodle'))).toBe('a');
  expect(members.map(({ group }) => group)).toEqual([undefined, undefined]);
});
