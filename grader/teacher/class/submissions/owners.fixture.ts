/** Generates classes with confusing names, in which the real author of each upload is known. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect } from 'vitest';
import { stringify } from 'yaml';
import { readTree } from '../../../student/hand-in/tree.ts';
import { zipOf } from '../../handout/zip.ts';
import { adjustments, courseWith, graded, termIn, worksheet, write } from '../gradebook/fake-class.fixture.ts';
import type { Platform } from './layouts.ts';

export const platforms: readonly Platform[] = ['folders', 'moodle', 'canvas', 'gradescope'];

const families = [
  ['Zoë Li', 'Zoe\u0308 Li', 'Zoe Li', 'ZOË LI', 'Zoë  Li', 'Zoë-Li', 'Zoëli'],
  ['Paul Martin', 'Martin Field', 'Martin Paul', 'Paul Martin Jr', 'Paul Martin Late'],
  ['C', 'C++', 'C#', 'c'],
  ['Οδός', 'Οδόσ', 'ΟΔΌΣ', 'Οδος'],
];
const logins = ['martin', 'paul', 'field'];

/** The first person is on the roster. Each has points of their own, so a score shows who wrote the program. */
function peopleOn(platform: Platform) {
  const person = (family: string[]) =>
    fc.record({ name: fc.constantFrom(...family), isListed: fc.boolean(), hasUpload: fc.boolean() });
  const size = { minLength: 2, maxLength: logins.length };
  const inFamily = (family: string[]) =>
    platform === 'folders'
      ? fc.uniqueArray(person(family), { ...size, selector: (it) => it.name })
      : fc.array(person(family), size);
  return fc.oneof(...families.map(inFamily)).map((all) =>
    all.map(({ name, isListed, hasUpload }, nth) => ({
      name,
      number: nth + 1,
      email: `s${nth + 1}@example.invalid`,
      points: 90 - 10 * nth,
      isListed: isListed || nth === 0,
      // Nothing can expose a stranger whose folder is the only one in a student's name.
      hasUpload: hasUpload || nth === 1 || platform === 'folders',
    })),
  );
}

type Person = ReturnType<typeof peopleOn> extends fc.Arbitrary<(infer T)[]> ? T : never;

function pathOf(platform: Platform, { name, number }: Person): string {
  const paths = {
    folders: `${name}/client.ts`,
    moodle: `${name}_${number}_assignsubmission_file/client.ts`,
    canvas: `${name.toLowerCase().replace(/\P{L}/gu, '')}_${number}_90${number}_client.ts`,
    gradescope: `submission_${number}/client.ts`,
  };
  return paths[platform];
}

/** Gradescope's metadata for submission_1, submission_2 and so on. An author is "NAME <EMAIL>". */
export function metadataOf(authors: Record<number, readonly string[]>): string {
  const entries = Object.entries(authors).map(([number, all]) => {
    const submitters = all.map((it) => it.split(/ <|>/)).map(([name, email]) => ({ ':name': name, ':email': email }));
    return [`submission_${number}`, { ':submitters': submitters }];
  });
  return stringify(Object.fromEntries(entries));
}

function exportOf(platform: Platform, authors: readonly Person[]) {
  const files = new Map(authors.map((it) => [pathOf(platform, it), String(it.points)]));
  const accounts = Object.fromEntries(authors.map((it) => [it.number, [`${it.name} <${it.email}>`]]));
  if (platform === 'gradescope') files.set('submission_metadata.yml', metadataOf(accounts));
  return zipOf(files);
}

/** `hasIdentities`: whether it has the platform's own ids. */
function rosterOf(platform: Platform, hasIdentities: boolean, listed: readonly Person[]) {
  if (hasIdentities && platform === 'moodle') {
    const rows = listed.map(({ number, name, hasUpload }) => ({ id: number, name, day: hasUpload ? 23 : 0 }));
    return { text: worksheet(rows), idOf: (it: Person) => it.email };
  }
  const isCanvas = hasIdentities && platform === 'canvas';
  const idOf = ({ number }: Person) => String(isCanvas ? number : logins[number - 1]);
  const rows = listed.map((it) => `${idOf(it)},${it.name},${hasIdentities ? it.email : ''}`);
  return { text: [isCanvas ? 'ID,Student,Section' : 'id,name,email', ...rows].join('\n'), idOf };
}

/** Nobody gets another's work or a silent 0, no upload is lost, and naming the owners gives everybody their grade. */
export const ownWorkOnly = (platform: Platform) =>
  fc.asyncProperty(peopleOn(platform), fc.boolean(), async (people, hasIdentities) => {
    const authors = people.filter((it) => it.hasUpload);
    const listed = people.filter((it) => it.isListed);
    const { text, idOf } = rosterOf(platform, hasIdentities, listed);
    const root = courseWith({ 'lab.zip': await exportOf(platform, authors), 'roster.csv': text });
    const options = { submissions: 'lab.zip', roster: 'roster.csv', out: 'out' };
    const { results, accounts, read, rows } = await graded(root, options).catch((error: Error) => {
      fc.pre(!error.message.includes('belong to nobody'));
      throw error;
    });

    expect(results.flatMap(({ score }) => score?.points ?? []).sort()).toEqual(authors.map((it) => it.points).sort());
    expect(new Set(accounts.map(({ label }) => label.normalize('NFC'))).size).toBe(accounts.length);
    expect(new Set(results.map(({ folder }) => folder.toUpperCase().normalize('NFC'))).size).toBe(results.length);
    const term = termIn(root, 'out').rows;
    const answers: string[] = [];
    for (const person of listed) {
      const { grade, score, folder } = results.find(({ id }) => id === idOf(person)) ?? expect.unreachable();
      expect(term.find(({ id }) => id === idOf(person))?.grades).toEqual([grade]);
      if (score !== undefined || (person.hasUpload && hasIdentities && platform !== 'folders')) {
        expect(grade.points).toBe(person.points);
        expect(read(`feedback/${folder}/feedback.txt`)).toContain(`${person.points} of 100`);
        continue;
      }
      expect(grade.points).toBeUndefined();
      expect(existsSync(join(root, 'out/feedback', folder, 'report.json'))).toBe(false);
      if (!person.hasUpload) continue;
      expect(grade.status).toBe('pending');
      answers.push(
        `0,${idOf(person)},upload,${results.find((it) => it.score?.points === person.points)?.upload},Asked`,
      );
    }
    for (const { grade, folder } of results.filter((it) => it.unconfirmed))
      expect([grade.status, existsSync(join(root, 'out/feedback', folder))]).toEqual(['pending', false]);
    if (existsSync(join(root, `out/${platform}-all.csv`))) {
      const exported = rows(`${platform}-all.csv`).filter((it) => !it.startsWith('Points Possible'));
      expect(exported).toHaveLength(listed.filter((it) => it.hasUpload).length - answers.length);
    }

    if (answers.length > 0) {
      write(root, { 'out/adjustments.csv': adjustments(...answers) });
      const points = new Map((await graded(root, options)).results.map(({ id, grade }) => [id, grade.points]));
      for (const it of listed) expect(points.get(idOf(it))).toBe(it.hasUpload ? it.points : undefined);
    }
    const zip = join(root, `out/${platform}-feedback.zip`);
    const returned = existsSync(zip) ? await readTree(zip, zip, (name) => /\.(txt|ts)$/.test(name)) : [];
    for (const { path, bytes } of returned.filter((it) => it.bytes)) {
      const recipient = listed.find(({ number }) => path[0]?.includes(`_${number}_`));
      expect(String(bytes)).toContain(`${recipient?.points} of 100`);
    }
  });
