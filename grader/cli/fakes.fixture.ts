/**
 * Fakes for the tests of commands: a terminal that records what is printed, a course and a judge with fixed answers.
 */

import { sampleReport } from '#dev/sample-reports';
import { CourseError, UsageError } from '../grading/course/errors.ts';
import type { GradeOutcome, Judge } from '../grading/judge/api.ts';
import type { GradeReport } from '../grading/judge/report.ts';
import { fakeJudge, sampleManifest } from '../student/watch/fakes.fixture.ts';
import type { Context, Course } from './context.ts';
import type { Terminal } from './terminal.ts';

export class FakeTerminal implements Terminal {
  readonly width = 80;
  readonly color = false;
  readonly unicode = true;
  readonly live: boolean;
  readonly interactive = false;
  /** Everything printed, in order, without the lines of progress. */
  printed = '';
  readonly statuses: (string | null)[] = [];

  constructor(live = false) {
    this.live = live;
  }
  out(text: string): void {
    this.printed += text;
  }
  err(text: string): void {
    this.printed += text.replace(/^(?=[^\n])/gm, '! ');
  }
  status(line: string | null): void {
    this.statuses.push(line);
  }
  ask(): never {
    throw new Error('This terminal is not interactive.');
  }
  lines(): string[] {
    return [];
  }
  openScreen(): never {
    throw new Error('This terminal is not interactive.');
  }
}

export { fakeJudge, sampleManifest };

export const sampleCourse: Course = {
  root: '/course',
  labs: async () => [sampleManifest],
  async lab(typed) {
    if (/^(01|1|lamport|01-lamport-clock)$/.test(typed)) return sampleManifest;
    throw new UsageError(`There is no lab "${typed}". The labs: 01 (Lamport clock).`);
  },
  async program(_lab, source) {
    if (source.kind === 'variant' && source.id === 'broken')
      throw new CourseError('The edit of variant "broken" matches nothing in lamport-clock.ts.');
    const label =
      source.kind === 'handed-in'
        ? 'handed in'
        : source.kind === 'folder'
          ? source.path
          : 'id' in source
            ? `${source.kind} ${source.id}`
            : source.kind;
    return { label, files: new Map([['lamport-clock.ts', 'export {}']]) };
  },
};

export const graded = (report: GradeReport): GradeOutcome => ({ kind: 'graded', report, engineNotes: [] });

export function fakeContext(
  changes: Partial<Context> & { readonly judge?: Judge } = {},
): Context & { readonly terminal: FakeTerminal } {
  const judge = changes.judge ?? fakeJudge(() => graded(sampleReport({})));
  const refuse = () => Promise.reject(new Error('not in this test'));
  return {
    env: {},
    cwd: '/nowhere',
    isStudentCopy: false,
    isCourseFolder: false,
    signal: new AbortController().signal,
    now: () => 0,
    openInBrowser: refuse,
    attachDebugger: refuse,
    restart: refuse,
    isRestarted: false,
    course: async () => sampleCourse,
    openJudge: async () => judge,
    ...changes,
    terminal: (changes.terminal as FakeTerminal | undefined) ?? new FakeTerminal(), // tests only ever give a fake one
  };
}
