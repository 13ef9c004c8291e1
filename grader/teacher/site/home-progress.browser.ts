/** Shows on the home page how far the visitor has got in each lab, and where to continue. */
import { html, render } from 'lit-html';
import { labName } from '../../web/editor/notices.ts';
import { Store } from '../../web/editor/store.ts';
import { type LabSummary, labToContinue, readSummary } from '../../web/editor/summary.ts';

const store = new Store(
  () => localStorage,
  () => sessionStorage,
);

interface ListedLab {
  readonly id: string;
  readonly summary: LabSummary | undefined;
}

const labHref = ({ id, summary }: ListedLab): string =>
  `labs/${id}.html${summary?.next === undefined || summary.isFinished ? '' : `#step=${summary.next}`}`;

/** Fills the section that `home.ts` has left hidden, and points the first button at the lab to continue. */
export function showProgress(): void {
  const section = document.querySelector<HTMLElement>('.your-labs');
  if (section === null) return;
  const course = new URL('.', location.href).pathname;
  const labs = [...section.querySelectorAll<HTMLElement>('[data-lab]')].map((element) => {
    const id = element.dataset.lab ?? '';
    return { id, element, summary: readSummary(store, course, id) };
  });
  section.hidden = labs.every(({ summary }) => summary === undefined);
  for (const lab of labs) render(progressOf(lab), lab.element);

  const current = labToContinue(labs);
  const button = document.querySelector('.ways-in a');
  if (current === undefined || button === null) return;
  const step = current.summary?.next === undefined ? '' : ` at step ${current.summary.next}`;
  button.textContent = `${current.summary ? 'Continue' : 'Start'} ${labName(current.id)}${step}`;
  button.setAttribute('href', labHref(current));
}

function progressOf(lab: ListedLab) {
  if (lab.summary === undefined) return 'Not graded yet';
  const { done, of, isFinished, next } = lab.summary;
  if (isFinished) return html`<b>Finished</b>`;
  if (of === 0) return 'Not finished yet'; // its lesson has no steps
  const bar = html`<progress aria-hidden="true" value=${done} max=${of}></progress> ${done} of ${of} steps`;
  if (done === of) return html`${bar}, but not all tests pass`;
  if (next === undefined) return bar;
  return html`${bar} · <a href=${labHref(lab)} aria-label="Next: ${next} of ${labName(lab.id)}">Next: ${next}</a>`;
}
