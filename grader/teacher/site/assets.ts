/** The scripts, style sheets and fonts of the site. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { bundle } from '../../web/page/bundle.ts';
import { fontFace, fontFile, fontLicence } from '../../web/page/font.ts';
import { hrefOf } from './rendering.ts';

const entries = {
  'challenge.css': '../../web/playground/challenge/page.css',
  'challenge.js': './challenge-page.browser.ts',
  'home.css': './home.css',
  'home.js': './home.browser.ts',
  'page.css': './page.css',
  'page.js': './page.browser.ts',
  'slides.css': './slides.css',
  'slides.js': './slides.browser.ts',
  'speaker.js': './speaker.browser.ts',
};

type Asset = readonly [path: string, make: () => Promise<string | Uint8Array>];

/** Path in the site → a function that returns the file. None builds its file more than once per process. */
export type Assets = ReadonlyMap<Asset[0], Asset[1]>;

const bundledAsset = ([name, entry]: [string, string]): Asset => [
  `assets/${name}`,
  // The style sheet of reveal.js embeds a spinner for link previews, which our slides never show.
  async () => (await bundle(new URL(entry, import.meta.url))).replace(/url\(data:image\/gif[^)]*\)/, 'none'),
];

const FONT = 'assets/fonts/recursive.woff2';

/** The element that loads the font. `page`: a path in the site. */
export const fontStyle = (page: string): string => `<style>${fontFace(hrefOf(page, FONT))}</style>`;

export const siteAssets: Assets = new Map([
  ...Object.entries(entries).map(bundledAsset),
  [FONT, async () => fontFile()],
  ['assets/fonts/recursive-licence.txt', async () => fontLicence()],
  ...katexAssets(),
]);

/** Each font comes in three formats, but every current browser uses the first. */
function katexAssets(): Asset[] {
  const file = createRequire(import.meta.url).resolve('katex/dist/katex.min.css');
  const css = readFileSync(file, 'utf8').replace(/,url\([^)]*\.(woff|ttf)\) format\([^)]*\)/g, '');
  const fonts = css.match(/fonts\/[\w-]+\.woff2/g) ?? [];
  return [
    ['assets/math.css', async () => css],
    ...fonts.map((font): Asset => [`assets/${font}`, async () => readFileSync(join(dirname(file), font))]),
  ];
}
