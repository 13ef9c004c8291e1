/** Generates a class, and writes its uploads and its roster as each platform does. */
import fc from 'fast-check';
import { stringify } from 'yaml';
import type { Content } from '../../../student/hand-in/files.ts';
import { zipOf } from '../../handout/zip.ts';
import type { Platform } from '../submissions/layouts.ts';
import { worksheet } from './fake-class.fixture.ts';

/** Names that look like attempts, times, other platforms' files, the course's folders, ids, or each other. */
const awkward = [
  ['Tom', 'Tom Late', 'always_late', 'Tom v2', 'Tom (2)', 'try 1', 'TOM', 'Late'],
  ['team_1', 'team_2', 'lab_1_7_ada', 'lab_1_8_bob', 'lab_1_9_cy', 'anon', '2026 Mon 10.15', '7', 'submission_1'],
  ['labs', 'grader', '.NET', 'client.ts', 'old', '__proto__', '00-warm-up', 's2'],
  ['C', 'C++', 'Team 1.1', 'Team 11', 'R&D', "O'Neill, Zoë", '=1+1', '王小明', '🚀', '🔥'],
].flat();

const team = fc.record({
  size: fc.integer({ min: 1, max: 2 }),
  hasUpload: fc.integer({ min: 0, max: 4 }).map(Boolean),
  isLate: fc.boolean(),
  archive: fc.constantFrom(undefined, 'lab.zip', 'lab_3_1_late.zip', '1_final.zip'),
  /** Another file in the upload. */
  extra: fc.constantFrom(undefined, 'notes (2).pdf', 'x_assignsubmission_file.txt'),
});

export const generatedClass = fc.record({
  platform: fc.constantFrom<Platform>('folders', 'moodle', 'canvas', 'gradescope'),
  hasRoster: fc.boolean(),
  hasGroups: fc.boolean(),
  teams: fc.array(team, { minLength: 2, maxLength: 4 }).filter((all) => all.some((it) => it.hasUpload)),
  names: fc.shuffledSubarray(awkward, { minLength: 12, maxLength: 12 }),
  strays: fc.subarray(['index.html', '.idea/a.xml', 'grades 2026.xlsx']),
});

export type GeneratedClass = typeof generatedClass extends fc.Arbitrary<infer T> ? T : never;

export const plainNames = 'Ada Bob Red Cy Di Green Ed Flo Blue Gus Hal Pink'.split(' ');

/** Each team has points of its own, so a grade shows whose upload it came from. */
function teamsOf({ teams, names, hasGroups }: GeneratedClass) {
  return teams.map((team, place) => {
    const members = Array.from({ length: hasGroups ? team.size : 1 }, (_, nth) => ({
      id: 2 * place + nth + 1,
      name: names[3 * place + nth] ?? '',
    }));
    const group = hasGroups ? names[3 * place + 2] : undefined;
    return { ...team, members, group, name: group ?? members[0]?.name ?? '', place, points: 100 - 7 * place };
  });
}

type Team = ReturnType<typeof teamsOf>[number];

const emailOf = (id: number) => `s${id}@example.invalid`;
const timeOf = ({ isLate }: Team) => `2026-12-${isLate ? 24 : 23} 16:06`;

function pathOf(given: GeneratedClass, { name, place, isLate }: Team, file: string, nth: number): string {
  const first = 2 * place + 1;
  switch (given.platform) {
    case 'folders':
      return `${name}/${file}`;
    case 'gradescope':
      return `submission_${place}/${file}`;
    case 'moodle': {
      const cleaned = name
        .replaceAll('_', ' ')
        .replaceAll('&', given.hasGroups ? 'amp;' : '')
        .replaceAll("'", '');
      return `${cleaned}_${given.hasGroups ? place + 1 : first}_assignsubmission_file/${file}`;
    }
    case 'canvas': {
      const cleaned = name
        .replace(/_(\d+)_/g, '$1')
        .replace(/[^\p{L}\p{N}_]/gu, '')
        .toLowerCase();
      return `${cleaned}_${isLate ? 'LATE_' : ''}${500 + first}_${9000 + 10 * place + nth}_${file}`;
    }
    default:
      return given.platform satisfies never;
  }
}

function rosterOf(given: GeneratedClass): string {
  const students = teamsOf(given).flatMap((team) => team.members.map((it) => ({ ...team, ...it })));
  if (given.platform === 'moodle')
    return worksheet(
      students.map(({ id, name, group, hasUpload, isLate }) => ({
        id,
        name,
        day: hasUpload ? 23 + Number(isLate) : 0,
        ...(group && { group }),
      })),
    );
  const isCanvas = given.platform === 'canvas';
  const rows = students.map((it) =>
    isCanvas
      ? `"${it.name}",${500 + it.id},,,S,"${it.group ?? ''}"`
      : `${emailOf(it.id)},"${it.name}","${it.group ?? ''}",${it.hasUpload ? timeOf(it) : ''}`,
  );
  return [isCanvas ? 'Student,ID,SIS User ID,SIS Login ID,Section,group' : 'id,name,group,submitted', ...rows].join(
    '\n',
  );
}

/** A course with the export in lab.zip. `tops`: the export's entries. `points`: those of each upload. */
export async function courseFor(given: GeneratedClass) {
  const teams = teamsOf(given).filter((it) => it.hasUpload);
  const entries = new Map<string, Content>(given.strays.map((it) => [it, '']));
  for (const team of teams) {
    const program = String(team.points);
    const content = team.archive ? await zipOf([['src/client.ts', program]]) : program;
    entries.set(pathOf(given, team, team.archive ?? 'client.ts', 0), content);
    if (team.extra) entries.set(pathOf(given, team, team.extra, 1), '');
  }
  if (given.platform === 'gradescope') {
    const metadata = teams.map((team) => {
      const submitters = team.members.map(({ id, name }) => ({ ':name': name, ':email': emailOf(id) }));
      return [`submission_${team.place}`, { ':submitters': submitters, ':created_at': timeOf(team) }];
    });
    entries.set('submission_metadata.yml', stringify(Object.fromEntries(metadata)));
  }
  const course = `results: results
late: { percentPerDay: 10, days: 3 }
labs: [{ lab: 00, weight: 1, due: 2026-12-23 }]
${given.hasRoster ? 'roster: people/roster.csv' : ''}`;
  return {
    files: { 'course.yaml': course, 'lab.zip': await zipOf(entries), 'people/roster.csv': rosterOf(given) },
    tops: [...new Set([...entries.keys()].map((path) => path.split('/')[0]))],
    points: teams.map((it) => it.points),
  };
}
