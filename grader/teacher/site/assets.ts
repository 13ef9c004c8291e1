/** The scripts, style sheets and fonts of the site. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { bundle } from '../../web/page/bundle.ts';

const entries = {
  'home.css': './home.css',
  'home.js': './home.browser.ts',
  'playground.css': '../../web/playground/page/playground.css',
  'playground.js': './playground.browser.ts',
  'page.css': './page.css',
  'page.js': './page.browser.ts',
  'slides.css': './slides.css',
  'slides.js': './slides.browser.ts',
  'speaker.js': './speaker.browser.ts',
  'stepper.js': './stepper.browser.ts',
};

type File = readonly [path: string, content: string | Uint8Array];
let assets: Promise<File[]> | undefined;

export function assetsOf(): Promise<readonly File[]> {
  const own = async ([name, entry]: [string, string]): Promise<File> => [
    `assets/${name}`,
    // The style sheet of reveal.js embeds a spinner for link previews, which our slides never show.
    (await bundle(new URL(entry, import.meta.url))).replace(/url\(data:image\/gif[^)]*\)/, 'none'),
  ];
  assets ??= Promise.all(Object.entries(entries).map(own)).then((files) => [...files, ...ofKatex()]);
  return assets;
}

/** Each font comes in three formats, but every current browser uses the first. */
function ofKatex(): File[] {
  const file = createRequire(import.meta.url).resolve('katex/dist/katex.min.css');
  const css = readFileSync(file, 'utf8').replace(/,url\([^)]*\.(woff|ttf)\) format\([^)]*\)/g, '');
  const fonts = css.match(/fonts\/[\w-]+\.woff2/g) ?? [];
  return [
    ['assets/math.css', css],
    ...fonts.map((font): File => [`assets/${font}`, readFileSync(join(dirname(file), font))]),
  ];
}
