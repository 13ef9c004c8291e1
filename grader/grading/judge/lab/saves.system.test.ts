/** Whatever was saved and graded before, a report is the same as if nothing had been cached. */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { readProgram } from '../../loader/read-program.ts';
import type { CachedResults } from '../api.ts';
import { openJudge } from '../workers/open-judge.ts';

const lab = '00-warm-up';
const solution = readProgram(lab, { kind: 'solution' });
const judge = openJudge({ warm: true });
afterAll(() => judge.close());

/** Each replaces the first string with the second. */
const edits = {
  comment: ['  override onRequest', '  // a comment\n  override onRequest'],
  header: ['import {', '\n\nimport {'],
  layout: [';\n    this.cancelTimer', '; this.cancelTimer'],
  type: ['new Set<string>()', 'new Set<\nNodeId>()'],
  harmless: ['this.options.resendMs', '0 + this.options.resendMs'],
  print: ['this.ask(request.id);', 'this.ask(request.id);\nconsole.log(request);'],
  timing: ['this.setTimer(id, ', 'this.setTimer(id, 1 + '],
  violation: ['if (!this.waiting.delete(id)) return;', 'this.waiting.delete(id);'],
  exception: ["this.note('no answer", "if (id !== '') throw new Error('Oops');\nthis.note('no answer"],
  hiddenState: ['  private readonly waiting', '  private readonly seen = [1].values();\n  private readonly waiting'],
} as const;
type Edit = keyof typeof edits;

/** A save makes an edit, or takes it back. */
async function expectFreshReports(saves: readonly Edit[]): Promise<void> {
  const cached: CachedResults = new Map();
  const made = new Set<Edit>();
  for (const save of saves) {
    if (!made.delete(save)) made.add(save);
    let text = solution.files.get('client.ts') ?? '';
    for (const [before, after] of [...made].map((it) => edits[it])) {
      expect(text).toContain(before);
      text = text.replace(before, after);
    }
    const program = { ...solution, files: new Map(solution.files).set('client.ts', text) };
    const request = { lab, program, part: 'B', quick: true, seeds: 3, states: 200, opensRun: true };
    const fresh = await judge.grade(request);
    expect(fresh).toMatchObject({ report: { problems: [] } });
    expect(JSON.stringify(await judge.grade({ ...request, cached }))).toBe(JSON.stringify(fresh));
  }
}

test.each<Edit>(['exception', 'violation', 'print', 'hiddenState'])('the lines move after the edit "%s"', (edit) =>
  expectFreshReports([edit, 'header']),
);

test('any sequence of saves', async () => {
  const saves = fc.array(fc.constantFrom(...(Object.keys(edits) as Edit[])), { minLength: 4, maxLength: 8 });
  await fc.assert(fc.asyncProperty(saves, expectFreshReports), { numRuns: 4 });
});
