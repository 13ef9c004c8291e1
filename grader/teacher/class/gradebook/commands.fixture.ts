/** A course with one lab and three students, two of whom have submitted. */
import { adjustments, uploads } from './fake-class.fixture.ts';

export const students = ['ada', 'bob', 'cy'];
export const courseOf = (due = 10) => `results: results
roster: roster.csv
late: { percentPerDay: 10, days: 3 }
labs: [{ lab: 00, weight: 1, release: 2026-10-01, due: 2026-10-${due}, solution: 2026-10-20 }]
`;
export const rosterOf = (ids = students) => ['id,submitted', ...ids.map((id) => `${id},2026-10-12`)].join('\n');
export const base = {
  'course.yaml': courseOf(),
  'roster.csv': rosterOf(),
  ...uploads('lab', { ada: 90, bob: '80+5' }),
};
export const lab = { submissions: 'lab' };

/** The same course, with one date on each line. */
export const typedFiles = {
  ...base,
  'course.yaml': courseOf().replace(/labs: \[\{ (.*) \}\]/, (_, it) => `labs:\n  - ${it.replaceAll(', ', '\n    ')}`),
  'results/adjustments.csv': adjustments('0,ada,extension,2026-10-13,Ill', '0,bob,submitted,2026-10-09 12:00,Email'),
};
