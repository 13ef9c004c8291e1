import { once } from 'node:events';
import { readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { halfWay } from '#dev/sample-endings';
import { sampleReport } from '#dev/sample-reports';
import { notes, smallCourse } from '../../teacher/site/course.fixture.ts';
import { fakeContext, fakeJudge, graded } from '../fakes.fixture.ts';
import { main } from '../main.ts';
import { run, says } from './lectures.fixture.ts';

test.each([
  ['lectures build --out lectures', 2, 'contains files that are not part of'],
  [`lectures build --out ${notes}/site`, 2, 'part of the path is a file'],
  ['lectures build --date tomorrow', 2, 'Use the format'],
  ['lectures biuld', 2, 'Did you mean "build"?'],
  ['lectures check 12', 2, 'Available: 11-heartbeats'],
  ['lectures run 11 falseAlam', 2, 'Did you mean "falseAlarm"?'],
  ['lectures run heart falseAlarm', 0, '1 #5 26.942 ms monitor: timer silence fires'],
  ['show 05 --until role=leader', 0, 'Lab 05, the solution, 6 events, until: s1 has role=leader.'],
  ['show 05 --until role=leader --format svg', 0, '<svg xmlns='],
  ['show 05 --until role=leader --out gone/run.svg', 2, 'no such file or folder'],
])('%s', async (line, code, words) => {
  expect(await run(smallCourse().root, line)).toEqual([code, says(words)]);
});

test('a port that is taken is reported before anything is built', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const { port } = other.address() as AddressInfo;
  expect(await run(smallCourse().root, `lectures --port ${port}`)).toEqual([2, says(`Port ${port} is in use`)]);
  other.close();
});

test('a date in the wrong year releases nothing', async () => {
  const { root } = smallCourse({ 'course.yaml': 'results: out\nlabs: [{ lab: 4, weight: 1, release: 2027-03-01 }]' });
  expect(await run(root, 'lectures build --date 2028-03-01')).toEqual([2, says('2028-03-01 is far from')]);
});

test('grade --format html writes one file with every counterexample, and with the source', async () => {
  const { root } = smallCourse();
  const report = sampleReport(halfWay);
  for (const it of report.failures.flatMap((failure) => [failure, failure.counterexample ?? failure]))
    it.because = '</script><i>';
  const grade = (out: string) =>
    main(
      ['grade', '01', '--solution', '--format', 'html', '--out', out],
      fakeContext({ cwd: root, judge: fakeJudge(() => graded(report)) }),
    );
  expect([await grade('ada.json'), await grade('back/ada #1.html')]).toEqual([2, 1]);
  const page = readFileSync(join(root, 'back/ada #1.html'), 'utf8');
  expect(readdirSync(join(root, 'back'))).toEqual(['ada #1.html']);
  expect(page).not.toContain('</script><i>');
  const { shown } = JSON.parse(/id="data">(.*?)<\/script>/.exec(page)?.[1] ?? '');
  const eventsIn = ({ failures }: typeof report) => failures.map((it) => it.counterexample?.events);
  expect(eventsIn(shown.report)).toEqual(eventsIn(report));
  expect(shown.files).toBeDefined();
});
