/** Recursive, the font of all pages. One file holds every weight, both proportional and monospaced. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

export const FONT_PACKAGE = '@fontsource-variable/recursive';

const read = (name: string): Buffer => readFileSync(createRequire(import.meta.url).resolve(`${FONT_PACKAGE}/${name}`));

/** WOFF2, with the Latin letters only. */
export const fontFile = (): Buffer => read('files/recursive-latin-mono-normal.woff2');

/** It must accompany every copy of the font. */
export const fontLicence = (): string => read('LICENSE').toString();

/** CSS that loads the font from this URL. */
export const fontFace = (url: string): string =>
  `@font-face{font-family:Recursive;font-weight:300 1000;font-display:swap;src:url(${url})}`;

let inlined: string | undefined;

/** CSS that contains the font and its licence, for a page that is a single file. */
export function inlineFont(): string {
  inlined ??= `/*\n${fontLicence()}*/\n${fontFace(`data:font/woff2;base64,${fontFile().toString('base64')}`)}`;
  return inlined;
}

/** Makes a single-file page 100 kB smaller. It then uses the system's font. */
export const withoutFont = (page: string): string => page.replace(inlineFont(), '');
