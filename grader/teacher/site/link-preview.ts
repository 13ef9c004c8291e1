/** What a search engine or a chat program shows for a link to a page: https://ogp.me. */
import { readFileSync } from 'node:fs';
import { escaped } from '../../views/picture/svg-text.ts';
import { HOME_PAGE } from './pages.ts';
import { stripTags } from './rendering.ts';

export const PREVIEW_IMAGE = 'assets/preview.png';

export const previewImage = async (): Promise<Uint8Array> => readFileSync(new URL('./preview.png', import.meta.url));

/** The first such paragraph describes its page. */
const SUMMARY = /<p (?:class="summary"|data-summary)>(.*?)<\/p>/s;

/** In characters. */
const DESCRIPTION_MAX = 300;

interface PreviewedSite {
  /** See `Edition`. */
  readonly url: string | undefined;
  /** HTML, for the pages that have no summary of their own. */
  readonly description: string;
}

/** `stripTags` keeps character references, so only quotation marks are left to escape. */
const attributeOf = (html: string): string => stripTags(html).replaceAll('"', '&quot;');

/** Cuts neither a word nor a character reference in two. */
const shortened = (text: string): string =>
  text.length <= DESCRIPTION_MAX ? text : `${text.slice(0, DESCRIPTION_MAX).replace(/ ?[\w&#;]*$/, '')}…`;

const property = (name: string, content: string): string => `<meta property="og:${name}" content="${content}">`;

/**
 * Adds elements to the head of a whole page, which is at `path` in the site. Their addresses must be absolute, so there
 * is an image only if the site's URL is known.
 */
export function withPreview(html: string, path: string, site: PreviewedSite): string {
  const title = /<title>(.*?)<\/title>/s.exec(html)?.[1] ?? '';
  // A summary on the home page is that of a challenge.
  const summary = path === HOME_PAGE ? undefined : SUMMARY.exec(html)?.[1];
  const text = shortened(attributeOf(summary || site.description));
  const tags = [
    `<meta name="description" content="${text}">`,
    property('type', 'website'),
    property('title', attributeOf(title)),
    property('description', text),
  ];
  if (site.url !== undefined) {
    const base = site.url.replace(/\/*$/, '/');
    tags.push(
      property('url', escaped(base + path)),
      property('image', escaped(base + PREVIEW_IMAGE)),
      property('image:width', '1200'),
      property('image:height', '630'),
      property('image:alt', 'Five servers. One is down, and the leader sends messages to the others.'),
      '<meta name="twitter:card" content="summary_large_image">',
    );
  }
  return html.replace('</title>', (end) => [end, ...tags].join('\n'));
}
