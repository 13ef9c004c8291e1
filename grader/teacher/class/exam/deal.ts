/** Decides who gets which flaws, seat and node numbers. It is pure, and depends on the course key. */
import { type Draw, drawFrom } from '../../../engine/base/draw.ts';
import { officialKeyOf, officialSeed } from '../../../grading/judge/lab/official.ts';
import { hashOf } from '../grading/version.ts';
import type { ExamRecord, StudentExam } from '../records/records.ts';
import { idsOf } from '../roster/roster.ts';
import { caseless } from '../submissions/names.ts';
import { takeFileName } from '../submissions/submission.ts';

export const FLAWS_PER_VERSION = 2;

type Examinee = Pick<StudentExam, 'name' | 'id' | 'aliases'>;

const drawFor = (key: string, name: string): Draw => drawFrom(officialSeed(officialKeyOf(key), name, 'deal', 0));

/**
 * Pairs the shortest flaw with the longest, and so on inwards, which makes the totals as even as they can be. The key
 * breaks ties, and chooses the flaw to leave out if their number is odd.
 */
export function versionsOf<T extends { readonly fewestMoves: number }>(
  flaws: readonly T[],
  key: string,
  name: string,
): T[][] {
  const draw = drawFor(key, name);
  const waiting = draw.shuffle(flaws, 'flaws').slice(flaws.length % FLAWS_PER_VERSION);
  waiting.sort((a, b) => a.fewestMoves - b.fewestMoves);
  const versions: T[][] = [];
  while (waiting.length > 0) versions.push([...waiting.splice(0, 1), ...waiting.splice(-1)]);
  return draw.shuffle(versions, 'versions');
}

/** From 0. The versions take turns along the seats, so neighbours never share one. */
export const versionAt = (seat: number, { versions }: ExamRecord): number => (seat - 1) % versions.length;

/** For the name of a file or a folder. */
export const hyphenated = (name: string): string => name.replace(/[ _]/g, '-');

/** `version` counts from 0. */
export const versionName = (version: number): string => String.fromCharCode('A'.charCodeAt(0) + version);

export const flawsAt = (seat: number, record: ExamRecord) => record.versions[versionAt(seat, record)] ?? [];

/** An email address can change, so aliases count too, but only if no id fits. */
export function examOf(student: Examinee, exams: readonly StudentExam[]): StudentExam | undefined {
  const ids = idsOf(student);
  return exams.find(({ id }) => id === student.id) ?? exams.find((it) => idsOf(it).some((id) => ids.includes(id)));
}

/** Adds an exam for each student who has none. Nobody gets a flaw again from `earlierRounds` if that can be avoided. */
export function deal(
  record: ExamRecord,
  students: readonly Examinee[],
  key: string,
  earlierRounds: readonly ExamRecord[] = [],
): ExamRecord {
  const draw = drawFor(key, record.name);
  const exams = [...record.exams];
  const takenSeats = new Set(exams.map(({ seat }) => seat));
  const takenNumbers = new Set(exams.flatMap(({ numbers }) => numbers));
  const takenFiles = new Set(exams.map(({ file }) => caseless(file)));
  // An email address may have passed to a newcomer from somebody who is still on the roster.
  const listed = new Set(students.map(({ id }) => id));
  const joining = students.filter((student) => {
    const exam = examOf(student, record.exams);
    return exam === undefined || (exam.id !== student.id && listed.has(exam.id));
  });
  for (const student of draw.shuffleBy(joining, ({ id }) => ['seat', id])) {
    const { name, id, aliases } = student;
    const seat = takeSeat(record, variantsSeenBy(student, earlierRounds), takenSeats);
    const numbers = takeNumbers(draw, exams.length, takenNumbers);
    const variants = flawsAt(seat, record).map(({ variant }) => variant);
    const code = hashOf([officialKeyOf(key).key, record.name, id, variants, numbers]).slice(0, 16);
    exams.push({ name, id, aliases, seat, numbers, code, file: takeFileName(student, takenFiles) });
  }
  return { ...record, exams };
}

const variantsSeenBy = (student: Examinee, rounds: readonly ExamRecord[]): string[] =>
  rounds.flatMap((round) => {
    const exam = examOf(student, round.exams);
    return exam === undefined ? [] : flawsAt(exam.seat, round).map(({ variant }) => variant);
  });

/** The first free seat among those with the fewest flaws that the student has seen. */
function takeSeat(record: ExamRecord, seen: readonly string[], taken: Set<number>): number {
  const repeats = record.versions.map((flaws) => flaws.filter(({ variant }) => seen.includes(variant)).length);
  const fewest = Math.min(...repeats);
  let seat = 1;
  while (taken.has(seat) || repeats[versionAt(seat, record)] !== fewest) seat++;
  taken.add(seat);
  return seat;
}

/**
 * Each number starts with the digit that it replaces, which keeps the nodes in order and easy to tell apart. `place`:
 * how many students have numbers already. The first hundred get two more digits, and later ones as many as they need.
 */
function takeNumbers(draw: Draw, place: number, taken: Set<string>): string[] {
  const width = Math.max(2, String(place).length);
  const endings = 10 ** width;
  return Array.from({ length: 10 }, (_, digit) => {
    const numberWith = (ending: number) => `${digit}${String(ending % endings).padStart(width, '0')}`;
    let ending = draw.integer(0, endings - 1, 'number', place, digit);
    while (taken.has(numberWith(ending))) ending++;
    taken.add(numberWith(ending));
    return numberWith(ending);
  });
}
