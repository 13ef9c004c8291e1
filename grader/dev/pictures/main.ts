/** The entry point of `npm run pictures -- [NAME...]`, which takes the README's pictures again from the real pages. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { kitRoot } from '../../grading/loader/root.ts';
import { markFile } from '../../web/page/mark.ts';
import { launchChromium } from '../support/chromium.ts';
import { challengeAnimation } from './animation.ts';
import { labPagePicture, linkPreview } from './screenshots.ts';

interface Picture {
  readonly name: string;
  readonly file: string;
  readonly make: (browser: Browser) => Promise<string | Uint8Array>;
}

const pictures: readonly Picture[] = [
  { name: 'mark', file: 'grader/docs/mark.svg', make: async () => `${markFile}\n` },
  { name: 'challenge', file: 'grader/docs/challenge.png', make: challengeAnimation },
  { name: 'lab-page', file: 'grader/docs/lab-page.png', make: labPagePicture },
  { name: 'preview', file: 'grader/teacher/site/preview.png', make: linkPreview },
];

const asked = process.argv.slice(2);
const names = pictures.map(({ name }) => name);
const unknown = asked.find((name) => !names.includes(name));
if (unknown !== undefined) {
  console.error(`There is no picture "${unknown}". The pictures are: ${names.join(', ')}.`);
  process.exit(2);
}

const browser = await launchChromium();
try {
  for (const { file, make } of pictures.filter(({ name }) => asked.length === 0 || asked.includes(name))) {
    const content = await make(browser);
    writeFileSync(join(kitRoot, file), content);
    console.log(`${file}: ${Math.round(content.length / 1000)} kB`);
  }
} finally {
  await browser.close();
}
