/** Follows each student from one assignment to the next, which the totals and the free late days depend on. */
import { UsageError } from '../../../grading/course/errors.ts';
import type { Assignment } from '../../course/assignments.ts';
import type { CourseFile } from '../../course/course-file.ts';
import { idsOf, lookupBy } from '../roster/roster.ts';
import { type Adjustment, adjustmentsFor } from './adjustments.ts';
import { type Grade, gradeOf, type Work } from './grade.ts';
import type { FreeDays } from './lateness.ts';
import { isSavedFor, resultFolders, type SavedClass, savedClasses, savedIn } from './saved.ts';

export interface Person {
  latest: Work;
  /** All three are by the assignment's name. The grade is undefined if the student was not in that class. */
  readonly works: Map<string, Work>;
  readonly grades: Map<string, Grade | undefined>;
  readonly adjustments: Map<string, readonly Adjustment[]>;
}

type Class = Pick<SavedClass, 'assignment' | 'hasTermIds'> & { readonly students: readonly { readonly work: Work }[] };

/** The ways of recognising a student in another class, the most reliable first. */
const identities: readonly ((work: Work) => string[])[] = [({ id }) => [id], ({ id }) => [id.toLowerCase()], idsOf];

/**
 * An email address can change, so aliases count too, but only after all ids. If a match could go either way, the rows
 * stay apart, and so have no total. Throws a UsageError.
 */
export function peopleIn(classes: readonly Class[]): Person[] {
  const people: Person[] = [];
  for (const { assignment, students, hasTermIds } of classes) {
    const { name } = assignment;
    if (!hasTermIds && classes.length > 1)
      throw new UsageError(
        `Lab ${name} has only Moodle's participant numbers, which differ in every assignment. Run \`class\` again ` +
          'with --roster and a grading worksheet that shows email addresses or ID numbers.',
      );
    const waiting = new Set(students.flatMap(({ work }) => (work.isEnrolled ? work : [])));
    for (const keysOf of identities) {
      const free = people.filter(({ works }) => !works.has(name));
      const byKey = lookupBy(free, ({ works }) => [...works.values()].flatMap(keysOf), [(it) => it.normalize('NFC')]);
      const matches = [...waiting].map((work) => ({ work, fitting: new Set(keysOf(work).flatMap(byKey)) }));
      const claims = new Map<Person, number>();
      for (const person of matches.flatMap(({ fitting }) => [...fitting]))
        claims.set(person, (claims.get(person) ?? 0) + 1);
      for (const { work, fitting } of matches) {
        const [person] = fitting;
        if (person === undefined || fitting.size > 1 || claims.get(person) !== 1) continue;
        person.latest = work;
        person.works.set(name, work);
        waiting.delete(work);
      }
    }
    for (const work of waiting)
      people.push({ latest: work, works: new Map([[name, work]]), grades: new Map(), adjustments: new Map() });
  }
  return people;
}

/** Fills in each person's `grades` and `adjustments`. Throws a UsageError. */
export function addGrades(
  people: readonly Person[],
  classes: readonly SavedClass[],
  course: CourseFile | undefined,
): void {
  for (const saved of classes.toSorted((a, b) => byDeadline(a.assignment, b.assignment))) {
    const { name } = saved.assignment;
    // An adjustment may be for someone who joined after this lab was graded.
    const workOf = ({ works, latest }: Person) => works.get(name) ?? unlisted(latest);
    const listed = people.map(workOf);
    const ids = new Set(listed.map(({ id }) => id));
    const strangers = saved.students.flatMap(({ work }) => (ids.has(work.id) ? [] : work));
    const adjustments = adjustmentsFor(name, [...listed, ...strangers], saved.adjustments);
    for (const person of people) {
      const work = workOf(person);
      const terms = { ...saved.terms, freeDays: freeDaysLeftFor(person, saved.assignment, course) };
      const own = adjustments.get(work.id) ?? [];
      const grade = gradeOf(work, terms, own);
      person.adjustments.set(name, own);
      person.grades.set(name, grade.status === 'missing' && !person.works.has(name) ? undefined : grade);
    }
  }
}

const unlisted = ({ name, id, aliases }: Pick<Work, 'name' | 'id' | 'aliases'>): Work => ({
  name,
  id,
  aliases,
  isEnrolled: true,
  score: 'missing',
});

const byDeadline = (a: Assignment, b: Assignment): number =>
  (a.due ?? 0) - (b.due ?? 0) || Number(a.name > b.name) - Number(a.name < b.name);

const usesFreeDays = ({ weight, due }: Assignment): boolean => weight > 0 && due !== undefined;

const earlierThan = (assignment: Assignment, course: CourseFile): Assignment[] =>
  course.assignments.filter((it) => usesFreeDays(it) && byDeadline(it, assignment) < 0);

/** Free late days are used in the order of the deadlines, whatever the order of grading. */
function freeDaysLeftFor(
  { grades }: Person,
  assignment: Assignment,
  course: CourseFile | undefined,
): FreeDays | undefined {
  if (!course?.late?.freeDays || !usesFreeDays(assignment)) return undefined;
  let most = course.late.freeDays;
  const waitsFor: string[] = [];
  for (const { name } of earlierThan(assignment, course)) {
    const grade = grades.get(name);
    if (!grades.has(name) || (grade !== undefined && grade.freeDays === undefined)) waitsFor.push(name);
    else most -= grade?.freeDays ?? 0;
  }
  return { least: Math.max(0, most - waitsFor.length * course.late.days), most, waitsFor };
}

/** For a class that is about to be graded: student id → the free late days that are left. Throws a UsageError. */
export function freeDaysIn(
  current: Class,
  course: CourseFile | undefined,
  cwd: string,
): Map<string, FreeDays | undefined> {
  const { assignment } = current;
  if (!course?.late?.freeDays || !usesFreeDays(assignment)) return new Map();
  const others = course.assignments.filter((it) => it !== assignment);
  const outs = resultFolders([course.results]).filter((out) => {
    const saved = savedIn(out);
    return saved?.hasTermIds && others.some((it) => isSavedFor(it, saved));
  });
  const classes = savedClasses(outs, course, cwd);
  const people = peopleIn([...classes, current]);
  const earlier = classes.filter((it) => earlierThan(assignment, course).includes(it.assignment));
  addGrades(people, earlier, course);
  const enrolled = people.filter(({ works }) => works.has(assignment.name));
  return new Map(enrolled.map((it) => [it.latest.id, freeDaysLeftFor(it, assignment, course)]));
}
