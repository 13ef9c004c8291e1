/** Reads a roster: Moodle's grading worksheet, Canvas's gradebook, or a plain CSV. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Assignment } from '../../course/assignments.ts';
import { parseTime } from '../../course/time.ts';
import { columnOf, normalText, readRows, readTable, type Table } from '../csv.ts';
import { mistakeInTime, type Terms } from '../gradebook/lateness.ts';
import { canvasRoster } from './canvas.ts';
import { moodleRoster } from './moodle.ts';
import { idsOf, labColumnOf, type Member, type Roster } from './roster.ts';

/** `shown`: the path as the user knows it. Throws a UsageError. */
export function readRoster(path: string, shown: string, assignment: Assignment, terms: Terms = assignment): Roster {
  const table = readTable(path, shown);
  const roster = canvasRoster(table, assignment) ?? moodleRoster(table) ?? plainRoster(table, terms);
  if (roster.members.length === 0) throw new UsageError(`${shown} lists no students.`);
  const owners = new Map<string, Member>();
  for (const member of roster.members) {
    const typed = normalText(member.id).toLowerCase();
    const other = owners.get(typed);
    if (other !== undefined)
      throw new UsageError(`In ${shown}, ${other.name} and ${member.name} have the same id, ${member.id}.`);
    if (isRounded(member.id))
      throw new UsageError(`In ${shown}, a spreadsheet has rounded the id ${member.id}. Format that column as text.`);
    owners.set(typed, member);
  }
  // An alias that two students share would move grades between them.
  const all = roster.members.flatMap((it) => [...new Set(idsOf(it))]);
  const isOwn = (alias: string) => all.filter((it) => it === alias.toLowerCase()).length === 1 && !isRounded(alias);
  return { ...roster, members: roster.members.map((it) => ({ ...it, aliases: it.aliases.filter(isOwn) })) };
}

const isRounded = (id: string): boolean => /^\d[.,]\d+E\+\d+$/.test(id);

/** The paths of the files in that folder that are Moodle worksheets, with their contents. */
export function worksheetsIn(folder: string, shownOf: (path: string) => string): (readonly [string, Roster])[] {
  const names = readdirSync(folder).filter((name) => /^[^.].*\.csv$/i.test(name));
  return names.sort().flatMap((name) => {
    const path = join(folder, name);
    try {
      const roster = moodleRoster(readTable(path, shownOf(path)));
      return roster === undefined ? [] : [[path, roster] as const];
    } catch (error) {
      if (error instanceof UsageError) return []; // the user did not ask for this file
      throw error;
    }
  });
}

function plainRoster(table: Table, terms: Terms): Roster {
  const { shown, head } = table;
  const email = columnOf(table, 'email', 'e-mail', 'email address');
  const id = columnOf(table, 'id', 'student id', 'sid', head[email]?.toLowerCase() ?? 'email');
  if (id < 0)
    throw new UsageError(
      `${shown} is not a roster: its first line has no column "id". Use Moodle's grading worksheet, Canvas's ` +
        'gradebook, or a CSV with the columns id and name, and optionally email, group and submitted.',
    );
  const name = columnOf(table, 'name', 'full name');
  const group = labColumnOf(table, 'group', terms.name);
  const time = labColumnOf(table, 'submitted', terms.name);
  const members = readRows(table, (cells): Member => {
    const own = cells[id];
    const given = cells[time];
    const submitted = given ? parseTime(given) : undefined;
    if (!own) throw new UsageError(`This student has no ${head[id]}.`);
    if (given && submitted === undefined) throw new UsageError(`"${given}" is not a time such as 2027-03-01 23:59.`);
    const mistake = submitted && mistakeInTime('submitted', submitted, terms);
    if (mistake !== undefined) throw new UsageError(mistake);
    const aliases = email === id ? [] : [cells[email] || []].flat();
    return { id: own, name: cells[name] || own, aliases, group: cells[group] || undefined, submitted };
  });
  return { shown, members, hasTermIds: true };
}
