/** The test that a lab's page gives the student copy's report, for any browser. */
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { launchChromium } from '#dev/chromium';
import { type Files, handInFiles, labFiles, serveFiles, studentCopy } from '#dev/lab-site';
import { loadVariants } from '../../grading/loader/load-variants.ts';

/** Lines that do something else in another engine, with another TypeScript, or without the sealed loader. */
const slips = [
  'const é = ;',
  'Date.now();',
  'if (request.id in this.waiting) return;',
  'for (;;) {}',
  "const made = [new Error('a'), new TypeError('b'), new Uint8Array(1), new TextEncoder()]; throw made[0];",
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

/** Runs in the page, so that no browser needs a driver. It opens each program, and posts the downloaded reports. */
const scriptFor = (programs: readonly Files[]) => `addEventListener('load', async () => {
  const reports = [];
  const notice = () => document.querySelector('.code-pane .warning')?.textContent ?? '';
  const until = async (isDone) => {
    while (!isDone()) await new Promise((resolve) => setTimeout(resolve, 20));
  };
  const urlOf = URL.createObjectURL;
  URL.createObjectURL = (blob) => (blob.type.includes('octet-stream') && reports.push(blob.text()), urlOf(blob));
  HTMLAnchorElement.prototype.click = () => {};
  for (const program of ${JSON.stringify(programs)}) {
    const chosen = new DataTransfer();
    for (const [name, text] of Object.entries(program)) chosen.items.add(new File([text], name));
    Object.assign(document.querySelector('input[type=file]'), { files: chosen.files }).dispatchEvent(new Event('change'));
    await until(() => notice().includes('Opened'));
    document.querySelector('#files-menu').showPopover();
    [...document.querySelectorAll('#files-menu button')].find((it) => it.textContent.includes('report')).click();
    await until(() => !notice().includes('Preparing'));
    if (notice() !== '') reports.push(notice());
  }
  await fetch('reports', { method: 'POST', body: JSON.stringify(await Promise.all(reports)) });
});`;

export async function openInChromium(address: string) {
  const browser = await launchChromium();
  await (await browser.newPage()).goto(address, { timeout: 0 });
  return browser;
}

/** `open` shows a page in a new browser. `labs` must include lab 00. */
export function testSameReports(
  open: (address: string) => Promise<{ close(): Promise<unknown> }>,
  labs: readonly string[],
): void {
  let copy: Awaited<ReturnType<typeof studentCopy>>;
  beforeAll(async () => {
    copy = await studentCopy(labs);
  });

  async function compare(lab: string, programs: readonly Files[]): Promise<void> {
    const files = new Map(await labFiles(lab)).set('labs/test.js', scriptFor(programs));
    const page = `labs/${lab}.html`;
    files.set(page, String(files.get(page)).replace('</head>', '<script src="test.js"></script>$&'));
    const site = await serveFiles(files);
    const browser = await open(site.address + page);
    onTestFinished(async () => {
      await browser.close();
      site.close();
    });
    const wanted: string[] = [];
    for (const program of programs) wanted.push(await copy.jsonReport(lab, program));
    const found: string[] = JSON.parse(await site.posted);
    for (const [place, report] of wanted.entries()) expect(found[place]).toBe(report);
  }

  const timeout = 600_000;
  test.for(labs)("%s: the page's reports are the student copy's, byte for byte", { timeout }, (lab) =>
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
