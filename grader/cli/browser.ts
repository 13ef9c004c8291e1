/** Shows a page to the user. */
import { pathToFileURL } from 'node:url';

/** Never fails: without a browser, as over SSH, the caller's message still tells the user where the page is. */
export async function openInBrowser(page: string): Promise<void> {
  try {
    const { default: open } = await import('open');
    const browser = await open(page.startsWith('http:') ? page : pathToFileURL(page).href);
    browser.on('error', () => {});
  } catch {
    // see above
  }
}
