/** What `check` does when the author goes on writing, and when the machine is too slow. */
import { join } from 'node:path';
import { beforeEach, expect, test, vi } from 'vitest';
import { sampleReport } from '#dev/sample-reports';
import { fakeJudge, graded } from '../../cli/fakes.fixture.ts';
import type { GradeReport } from '../../grading/judge/report.ts';
import { courseRoot } from '../../grading/loader/root.ts';
import { checkLabs } from './check-lab.ts';
import { outcomeKey } from './check-programs.ts';
import { verdictsFile } from './verdicts.ts';

const lab = '00-warm-up';
const spec = `labs/${lab}/spec.md`;
const appended = new Map<string, string>();
beforeEach(() => appended.clear());

vi.mock(import('../../grading/judge/cache.ts'), async (original) => ({
  ...(await original()),
  readCache: () => new Map(),
  readOutcome: () => undefined,
  writeCache() {},
  writeOutcome() {},
}));
vi.mock(import('./generated.ts'), async (original) => {
  const real = await original();
  return { ...real, courseText: (path: string) => real.courseText(path)?.concat(appended.get(path) ?? '') };
});

vi.mock(import('../../grading/loader/read-text.ts'), async (original) => {
  const real = await original();
  const readText: typeof real.readText = (path, ...rest) => {
    const file = real.readText(path, ...rest);
    const text = appended.get(path);
    return file.kind === 'text' && text !== undefined ? { ...file, text: file.text + text } : file;
  };
  return { ...real, readText };
});

async function checkWith(report: GradeReport, onProgram = () => {}) {
  const openJudge = async () => fakeJudge(() => graded(report));
  const { signal } = new AbortController();
  for await (const checked of checkLabs({ labs: [lab], isFull: false, jobs: 1, openJudge, signal, onProgram }))
    return checked;
  throw new Error('No lab was checked.');
}

const perfect = sampleReport({});
const stopped: GradeReport = { ...perfect, tests: perfect.tests.map((it) => ({ ...it, verdict: 'stopped' })) };

test('a stopped program is a problem, and no result to record', async () => {
  const { lines, generated } = await checkWith(stopped);
  expect(lines).toContainEqual({ ok: false, text: expect.stringContaining('solution: it had to be stopped') });
  expect(generated.has(verdictsFile(lab))).toBe(false);
});

test('the updated specification keeps what was written while programs ran', async () => {
  const { generated } = await checkWith(stopped, () => appended.set(spec, '\nWritten meanwhile.\n'));
  expect(generated.get(spec)).toContain('Written meanwhile.');
});

test("an edit of a challenge's program, even of a comment, makes the cached outcome expire", () => {
  const before = outcomeKey(lab);
  appended.set(join(courseRoot, `labs/${lab}/tests/flawed/two-tickets.ts`), '// flaw:end\n');
  expect(outcomeKey(lab)).not.toBe(before);
});
