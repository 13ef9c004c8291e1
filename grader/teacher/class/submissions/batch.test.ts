/** Sorts lists of names. `collect.test.ts` reads real folders and archives. */
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { courseOf, manifest } from '#dev/tiny-course';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { readRawTree } from '../../../student/hand-in/tree.ts';
import type { Roster } from '../roster/roster.ts';
import { readBatch } from './batch.ts';
import { METADATA, type Platform } from './layouts.ts';

vi.mock(import('../../../student/hand-in/tree.ts'), () => ({ readRawTree: vi.fn() }));

interface Given {
  readonly isPacked?: boolean;
  readonly layout?: Platform;
  readonly roster?: Roster;
  readonly earlier?: string[];
}

function rosterOf(id: string, platform?: Platform): Given {
  const members = [id, 'other'].map((it) => ({ id: it, name: it, platformId: it, aliases: [] }));
  return { roster: { members, sheet: platform && { platform } } as unknown as Roster };
}

/** `names`: separated by commas, with * for a hand-in file. */
function read(names: string, { isPacked, layout, roster, earlier = [] }: Given = {}) {
  const bytes = Buffer.from('submission_9: {}');
  vi.mocked(readRawTree).mockImplementation(async (_path, _shown, wants) =>
    names.split(', ').map((name) => {
      const path = name.replace('*', 'one.ts').split('/');
      const isWanted = wants(path.at(-1) ?? '', 1, name);
      return { path, size: 1, ...(isWanted && { bytes }), ...(name.endsWith('.zip') && { problem: 'is damaged' }) };
    }),
  );
  const path = isPacked ? join(courseOf({ 'all.zip': '' }), 'all.zip') : import.meta.dirname;
  return readBatch({ path, shown: 'class', layout }, earlier.length, {
    lab: manifest as Manifest,
    roster: () => roster,
    earlier,
  });
}

test.each<[names: string, attempts: string, Given?]>([
  ['notes.txt', ''],
  ['ada/*, bob.zip, .idea/a.ts, .cy/*, .cy/x', '.cy, ada, bob.zip'],
  ['a b/*, a  b/*, a   b/*, a b #2/*', 'a   b, a  b #3, a b #4, a b #2'],
  ['Zoe\u0308/*, Zoë/*', 'Zoë, Zoë #2'],
  [
    'ada_1_8_*, ada_1_10_two.ts, ada_1_9_x.ts, bob_2_5_*',
    'ada_1_10_two.ts + ada_1_9_x.ts + ada_1_8_one.ts, bob_2_5_one.ts',
  ],
  ['ada/*, ada.zip/*', 'ada, ada.zip'],
  [`all/, all/${METADATA}, all/submission_1/*`, 'submission_1, submission_9'],
  ['all/Ada_1_assignsubmission_file/*', 'Ada_1_assignsubmission_file'],
  ['A_1_assignsubmission_file/x/*, A_1_assignsubmission_file/y/*', 'A_1_assignsubmission_file'],
  ['all/ada_1_8_*, all/bob_2_5_*', 'ada_1_8_one.ts, bob_2_5_one.ts'],
  ['all/ada_1_8_x.zip/*', 'all'],
  ['all/ada_1_8_x.zip/*', 'all', rosterOf('7')],
  ['all/ada_1_8_x.zip/*', 'ada_1_8_x.zip', { layout: 'canvas' }],
  ['all/ada_1_8_x.zip/*', 'ada_1_8_x.zip', rosterOf('7', 'canvas')],
  ['ada/x/*, ada/y/*', 'ada', rosterOf('ada')],
  ['ada/x/*, ada/y/*', 'ada', { layout: 'folders' }],
  ['ada/x/*, ada/y/*', 'batch 2/ada', { earlier: ['ada'] }],
  ['ada/x/*, ada/y/*, bob/*', 'ada, bob'],
  ['ada/*, ada/x/*, ada/y/*', 'ada'],
  ['ada/labs/03-tiny/*, ada/old/*', 'ada'],
  ['ada/x/*, ada/y/log.ts', 'ada', { isPacked: true }],
  ['all/ada/*, all/bob/*', 'ada, bob', rosterOf('ada')],
  ['all/ada/*', 'ada', { isPacked: true }],
  ['all/x/ada/03-tiny/*, all/x/labs/*', 'ada, labs', { isPacked: true }],
])('%s has the attempts "%s" (%#)', async (names, expected, given = {}) => {
  const { attempts } = await read(names, given);
  expect(attempts.map(({ parts }) => parts.map(({ label }) => label).join(' + ')).join(', ')).toBe(expected);
});

test('whatever is not an attempt is accounted for', async () => {
  const { strays, attempts } = await read(`.idea/a, a.rar, b.txt, all/, all/*, all/${METADATA}, all/cy/*`);
  expect(strays.map(({ label, kind }) => `${label} ${kind}`)).toEqual([
    '.idea routine',
    'a.rar work',
    'b.txt other',
    'one.ts work',
    `${METADATA} routine`,
  ]);
  expect(attempts).toMatchObject([
    { platform: 'folders', parts: [{ entries: [{ path: ['cy', 'one.ts'] }] }] },
    { platform: 'gradescope', parts: [{ entries: [] }] },
  ]);
});

test('the teacher is asked if the layout decides who gets a grade', async () => {
  await expect(read('all/ada/*, all/bob/*')).rejects.toThrow(/2 programs, such as ada and bob.*--layout folders/);
  const unclear = 'ada_LATE_1_8_x/*, bob/*';
  for (const given of [{}, rosterOf('7', 'canvas'), rosterOf('1', 'moodle')])
    await expect(read(unclear, given)).rejects.toThrow(/look like those in a Canvas export.*--layout canvas/);
  expect((await read(unclear, rosterOf('1', 'canvas'))).platform).toBe('canvas');
});
