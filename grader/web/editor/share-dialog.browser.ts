/** The dialog that hands a student the link or the file for a share. */
import { html, nothing, render } from 'lit-html';
import { download } from '../page/download.browser.ts';
import { type Share, shareFragment, shareText } from './share.ts';

/** Some chat programs refuse or cut a message with more characters than this. */
const LONG_LINK = 2000;

/** `isOutdated`: the student has edited the code since this run. */
export function offerShare(share: Share, isOutdated: boolean): void {
  const dialog = Object.assign(document.createElement('dialog'), { className: 'share', ariaLabel: 'Share this run' });
  render(html`<h2>Share this run</h2><form method="dialog">${dialogContent(share, isOutdated)}</form>`, dialog);
  dialog.addEventListener('close', () => dialog.remove());
  dialog.addEventListener('keydown', (event) => event.stopPropagation()); // the playground's shortcuts must wait
  document.body.append(dialog);
  dialog.showModal();
}

function dialogContent(share: Share, isOutdated: boolean) {
  let link: string;
  try {
    link = location.href.replace(/[?#].*/, '') + shareFragment(share);
  } catch (error) {
    const { message } = error as Error; // nothing else is thrown
    return html`<p>${message} Send a zip from the Files menu instead.</p><button>Close</button>`;
  }
  const field = Object.assign(document.createElement('input'), { value: link, readOnly: true, ariaLabel: 'Link' });
  field.addEventListener('focus', () => field.select());
  const status = Object.assign(document.createElement('p'), { role: 'status' });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(link);
      status.textContent = 'The link was copied.';
    } catch {
      field.focus();
      status.textContent = 'This page cannot use the clipboard. The link is selected, so you can copy it yourself.';
    }
  };
  const save = () => {
    const name = `${share.lab}-share.json`;
    download(name, shareText(share));
    status.textContent = `Downloaded ${name}. The reader opens it from the Files menu of any lab.`;
  };
  return html`<p>The link or the file shows a teaching assistant your code, and its run at the event that you have
      chosen. Nothing is uploaded.</p>
    <p class="card warning"><b>Both contain your code:</b> ${Object.keys(share.files).join(', ')}. Anyone who has one
      can read it, so do not post it where other students can see it.</p>
    ${isOutdated ? html`<p>This is the code that produced the run. To share your edits, grade first.</p>` : nothing}
    ${field}
    ${link.length > LONG_LINK ? html`<p>If the link is too long for your chat or email, send the file.</p>` : nothing}
    <div><button type="button" class="primary" autofocus @click=${copy}>Copy the link</button>
      <button type="button" @click=${save}>Download the file</button>
      <button>Close</button></div>
    ${status}`;
}
