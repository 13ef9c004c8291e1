/**
 * The address and the banner of a page that shows a share. Such a page gets a query, so that going between it and the
 * reader's own work always loads a new document, even with Back. No document ever holds both.
 */
import { html, nothing, render } from 'lit-html';
import { type SiteLabData, soughtLabOf, testsIdOf } from './lab-data.ts';
import { packedShareIn, type Share, shareFragment, unpackShare } from './share.ts';

const QUERY = '?shared';
const packed = packedShareIn(location.hash) ?? (location.search === QUERY ? '' : undefined);

export const isShared = packed !== undefined;

/** Leaves this page for that of the share's lab. */
export function goToShare(share: Share): void {
  location.assign(`./${share.lab}.html${QUERY}${shareFragment(share)}`);
}

/** The lesson's links replace the whole fragment. This puts the share back, so that a reload shows it again. */
export function keepShareInAddress(step: string | undefined): void {
  if (isShared) history.replaceState(null, '', `${QUERY}#${step === undefined ? '' : `step=${step}&`}share=${packed}`);
}

/** Pasting a link into a tab that shows the same lab changes only the fragment. Call this before the lesson opens. */
export function followPastedLinks(): void {
  addEventListener('hashchange', (event) => {
    const pasted = packedShareIn(location.hash);
    if (pasted === undefined || pasted === packed) return;
    event.stopImmediatePropagation();
    if (isShared) location.reload();
    else location.replace(QUERY + location.hash);
  });
}

/** Reads the share in the page's address, and says in a banner what it is. Undefined if it cannot be opened. */
export function announceShare(data: SiteLabData): Share | undefined {
  const banner = Object.assign(document.createElement('div'), { className: 'shared-banner card warning' });
  document.querySelector('.bar')?.append(banner);
  document.title = `Shared code · ${document.title}`;
  const leave = html`<a href="./${data.manifest.id}.html">Go to your own work</a>`;
  try {
    const share = unpackShare(packed ?? '', soughtLabOf(data));
    const differs = html`<b>The sender had other tests or another version of the grader, so the run may differ.</b>`;
    render(
      html`<b>This is shared code.</b> Your browser runs it again, in the sandbox. You can edit it, but nothing here is
        saved. ${share.tests === testsIdOf(data) ? nothing : differs} ${leave}`,
      banner,
    );
    return share;
  } catch (error) {
    const { message } = error as Error; // nothing else is thrown
    render(html`<b>This share cannot be opened.</b> ${message} Nothing here is saved. ${leave}`, banner);
    return undefined;
  }
}
