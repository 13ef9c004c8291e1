/** The test that a lab's page gives the student copy's report, for any browser. */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { downloadFromMenu, type Files, handInFiles, labFiles, openFiles, serveFiles, studentCopy } from '#dev/lab-site';
import { labFolders, loadVariants } from '#grading';

/** Lines that do something else in another engine, with another TypeScript, or without the sealed loader. */
const slips = [
  'const é = ;',
  'Date.now();',
  'if (request.id in this.waiting) return;',
  'for (;;) {}',
  '(this as any).missing.field;',
  'if (request) return this.onRequest(request);',
  '(this.waiting as any).union(new Set());',
  "if ([3, 1, 2].sort(((a: number, b: number) => a > b) as any)[0] !== 1) throw new Error('unsorted');",
  "if ([[1, 5], [1, 6]].sort((a: any, b: any) => (a[0] > b[0] ? 1 : -1))[0]?.[1] !== 5) throw new Error('swapped');",
];

/** The solution, the skeleton, and two variants from different ends of the lab's list. */
function programsOf(lab: string): Files[] {
  const { variants } = loadVariants(lab);
  const wrong = [variants[3], variants.at(-4)].map((it) => handInFiles(lab, { kind: 'variant', id: it?.id ?? '' }));
  return [handInFiles(lab, { kind: 'solution' }), handInFiles(lab, { kind: 'skeleton' }), ...wrong];
}

export function testSameReports(launch: () => Promise<Browser>): void {
  const files = new Map<string, string | Uint8Array>();
  let browser: Browser;
  let site: Awaited<ReturnType<typeof serveFiles>>;
  let copy: Awaited<ReturnType<typeof studentCopy>>;
  beforeAll(async () => {
    [browser, site, copy] = await Promise.all([launch(), serveFiles(files), studentCopy(labFolders())]);
  });
  afterAll(async () => {
    await browser?.close();
    site?.close();
  });

  async function compare(lab: string, programs: readonly Files[]): Promise<void> {
    for (const [path, content] of await labFiles(lab)) files.set(path, content);
    const page = await browser.newPage();
    onTestFinished(() => page.close());
    page.setDefaultTimeout(0); // the test's own timeout is enough
    await page.goto(`${site.address}labs/${lab}.html`);
    for (const program of programs) {
      await openFiles(page, program);
      const [found, wanted] = await Promise.all([downloadFromMenu(page, 'report'), copy.jsonReport(lab, program)]);
      expect(String(found)).toBe(wanted);
    }
  }

  const timeout = 600_000;
  test.for(labFolders())("%s: the page's reports are the student copy's, byte for byte", { timeout }, (lab) =>
    compare(lab, programsOf(lab)),
  );

  test('so are those for slips that could depend on the engine', { timeout }, () => {
    const lab = '00-warm-up';
    const { 'client.ts': client = '', ...others } = handInFiles(lab, { kind: 'solution' });
    const programs = slips.map((line) => ({
      ...others,
      'client.ts': client.replace('this.waiting.add(', `${line} $&`),
    }));
    return compare(lab, programs);
  });
}
