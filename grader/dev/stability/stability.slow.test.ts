/** The promises that need whole labs or whole commands. See `stability.test.ts`. */
import { describe, expect, test } from 'vitest';
import { quickReportOf, runOrThrow, termCommands } from './observe.ts';
import { savedVersions, unpack } from './saved.fixture.ts';

describe.for(savedVersions)('from version %s', (version) => {
  const { at, columns, list, text } = unpack(version);

  test.for(list('labs'))('the solution to %s still earns every point', async (lab) => {
    const report = await quickReportOf(lab, at(`labs/${lab}`));
    expect(report).toMatchObject({ problems: [], points: 100, bonus: report.bonusOf });
  });

  test('a term goes on: running its commands again changes no grade, history, seat or mark', async () => {
    const results = () => [
      columns('00/grades.csv', 'id', 'points', 'part A', 'part B'),
      columns('00/moodle-all.csv', 'Identifier', 'Grade'),
      text('term/results/00/history.csv'),
      columns('gradebook.csv', 'id', 'total'),
      columns('quiz-00/marks.csv', 'id', 'mark'),
      columns('exam-04/seating.csv', 'id', 'seat'),
      columns('exam-04/marks.csv', 'id', 'version', 'run 1 (of 3)', 'cause 1 (of 2)'),
    ];
    const before = results();
    for (const command of termCommands) await runOrThrow(at('term'), command);
    expect(results()).toEqual(before);
  });
});
