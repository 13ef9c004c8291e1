/**
 * The changelog's five promises, tried on files from released versions. If one of these tests fails, change the code
 * and not the saved files.
 */
import { rmSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { GradeReport } from '../../grading/judge/report.ts';
import { kitVersion } from '../../grading/loader/kit.ts';
import { writeFile } from '../../student/hand-in/files.ts';
import { termOf } from '../../teacher/class/gradebook/term.ts';
import { writeGradebook } from '../../teacher/class/gradebook/term-table.ts';
import { loadCourseFile } from '../../teacher/course/course-file.ts';
import { installCourse } from '../../teacher/course/install.ts';
import { FIRST_LAB, meaningOfCourse, meaningOfPlan, pointsOfLab, quickReportOf, someSecretSeeds } from './observe.ts';
import { savedVersions, unpack } from './saved.fixture.ts';
import { breakingChanges } from './schema-changes.ts';

/** A rule without points may be new. */
const scoresIn = ({ parts }: GradeReport) =>
  parts.map(({ id, points, of, cap, properties }) => {
    const rules = properties.filter((rule) => rule.of > 0).map((rule) => `${rule.id}: ${rule.points} of ${rule.of}`);
    return { id, points, of, cap: cap?.points, rules };
  });

test('there are files from the start of this major version', () => {
  expect(savedVersions).toContain(kitVersion().replace(/\..*/, '.0.0'));
});

describe.for(savedVersions)('from version %s', (version) => {
  const { at, columns, json, list, text } = unpack(version);
  const course = at('term');
  beforeAll(async () => {
    // The only thing that the teacher should have to hear about is the update of package.json.
    const onNotice = (text: string) => expect(text).toContain('"#lab/*" in package.json');
    await installCourse(course, { refreshSpec: async (_, spec) => spec, onNotice });
  });

  test('the contract: a program that asserts its meaning passes', async () => {
    const report = await quickReportOf(FIRST_LAB, at('contract/program'), { test: 'hello' });
    expect(report).toMatchObject({ problems: [], failures: [], tests: [{ verdict: 'passed' }] });
  });

  test('the course file: one with every field means the same', () => {
    expect(meaningOfCourse(course)).toMatchObject(json('meanings/term.json'));
  });

  test.for(list('plans'))('the course file: %s means the same', (name) => {
    expect(meaningOfPlan(at(`plans/${name}`))).toMatchObject(json(`meanings/${name}.json`));
  });

  test('the JSON report: every field keeps its name and type', () => {
    expect(breakingChanges(json('report.schema.json'), JSON.parse(JSON.stringify(GradeReport)))).toEqual([]);
  });

  test('records: they give the same grades and history, and still protect a grade', () => {
    const table = at('term/results/gradebook.csv');
    const gradebook = () => writeGradebook(table, table, termOf([at('term/results')], loadCourseFile(course), course));
    const grades = () => columns('gradebook.csv', 'id', 'total', 'bonus', 'free late days left');
    const history = 'term/results/gradebook-history.csv';
    const before = [grades(), text(history)];
    rmSync(table);
    rmSync(at(history));
    gradebook();
    expect([grades(), text(history)]).toEqual(before);

    const adjustments = 'term/results/adjustments.csv';
    writeFile(at(adjustments), text(adjustments).replace(/.*extension.*\n/, ''));
    expect(gradebook).toThrow(/Bob.*from 90 to 80/s);
  });

  test.for(list('labs'))('points: %s has the same parts and rules', async (lab) => {
    expect(await pointsOfLab(lab)).toMatchObject(json(`labs/${lab}/points.json`));
  });

  test.for(list('variants'))('points: %s earns the same', async (id) => {
    const report = await quickReportOf(FIRST_LAB, at(`variants/${id}`), { part: 'B', show: 'none' });
    expect(scoresIn(report)).toEqual(scoresIn(json(`variants/${id}/report.json`)));
  });

  test('points: a course key gives the same seeds', () => {
    expect(someSecretSeeds()).toEqual(json('seeds.json'));
  });
});
