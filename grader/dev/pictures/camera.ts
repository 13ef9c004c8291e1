/** Opens pages of the course's site, and turns screenshots into small PNG files. */
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import UPNG from 'upng-js';
import { INSTRUCTORS_LABEL } from '../../teacher/site/pages.ts';
import { contentTypeOf } from '../../web/page/loopback.ts';
import { coursePublisher } from '../support/course-publisher.ts';

/** No server listens there: `openPage` answers the requests itself. */
const ADDRESS = 'http://localhost/';

/** Only the instructors' edition can be built one file at a time, which takes seconds instead of minutes. */
const site = coursePublisher.open({ readers: 'instructors', day: '2027-01-01', editor: 'all-tests' });

/** `path`: in the site. */
export async function openPage(browser: Browser, path: string, options: BrowserContextOptions): Promise<Page> {
  const page = await browser.newPage({ colorScheme: 'light', ...options });
  page.setDefaultTimeout(180_000);
  await page.context().route(`${ADDRESS}**`, async (route) => {
    const file = new URL(route.request().url()).pathname.slice(1);
    const content = await site.file(file);
    if (content === undefined) return route.fulfill({ status: 404 });
    const body =
      typeof content === 'string' ? content.replace(INSTRUCTORS_LABEL, '<span hidden>') : Buffer.from(content);
    return route.fulfill({ body, contentType: contentTypeOf(file) });
  });
  await page.goto(ADDRESS + path);
  await page.evaluate('document.fonts.ready.then(() => {})');
  return page;
}

export interface Frame {
  readonly screenshot: Uint8Array;
  /** How long it is shown. */
  readonly ms: number;
}

const COLOURS = 256;

/** Several frames, which must have the same size, make an animated PNG that loops. */
export function pngOf(frames: readonly [Frame, ...Frame[]]): Uint8Array {
  const decoded = ({ screenshot }: Frame) => UPNG.decode(new Uint8Array(screenshot).buffer);
  const { width, height } = decoded(frames[0]);
  const pixels = frames.flatMap((frame) => UPNG.toRGBA8(decoded(frame)));
  const delays = frames.map(({ ms }) => ms);
  return new Uint8Array(UPNG.encode(pixels, width, height, COLOURS, delays));
}
