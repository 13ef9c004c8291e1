/** Shows on the home page's map how far the visitor has got in each lab, and where to continue. */
import { labName } from '../../web/editor/notices.ts';
import { Store } from '../../web/editor/store.ts';
import { type LabSummary, labToContinue, readSummary } from '../../web/editor/summary.ts';

const store = new Store(
  () => localStorage,
  () => sessionStorage,
);

interface LabStation {
  readonly id: string;
  readonly element: HTMLElement;
  readonly summary: LabSummary | undefined;
}

const labHref = ({ id, summary }: LabStation): string =>
  `labs/${id}.html${summary?.next === undefined || summary.isFinished ? '' : `#step=${summary.next}`}`;

/** Fills in the stations of the labs, and points the button at the lab to continue. */
export function showProgress(): void {
  const course = new URL('.', location.href).pathname;
  const labs = [...document.querySelectorAll<HTMLElement>('.map [data-lab]')].map((element) => {
    const id = element.dataset.lab ?? '';
    return { id, element, summary: readSummary(store, course, id) };
  });
  const isNewVisitor = labs.every(({ summary }) => summary === undefined);
  const current = isNewVisitor ? labs[0] : labToContinue(labs);
  for (const lab of labs) fillIn(lab, lab === current);
  document.getElementById('kept-here')?.toggleAttribute('hidden', isNewVisitor);

  const button = document.getElementById('next-lab');
  if (isNewVisitor || current === undefined || button === null) return;
  const step = current.summary?.next === undefined ? '' : ` at step ${current.summary.next}`;
  button.textContent = `${current.summary ? 'Continue' : 'Start'} ${labName(current.id)}${step}`;
  button.setAttribute('href', labHref(current));
}

function fillIn(lab: LabStation, isCurrent: boolean): void {
  const { element, summary } = lab;
  element.setAttribute('href', labHref(lab));
  element.classList.toggle('current', isCurrent);
  element.classList.toggle('begun', summary !== undefined);
  element.classList.toggle('finished', summary?.isFinished === true);
  element.style.setProperty('--share', `${summary?.of ? (100 * summary.done) / summary.of : 0}%`);
  const withoutSummary = isCurrent ? 'Start here' : '';
  element.querySelector('.standing')?.replaceChildren(summary === undefined ? withoutSummary : standingOf(summary));
}

function standingOf({ done, of, isFinished }: LabSummary): string {
  if (isFinished) return 'Finished';
  if (of === 0) return 'Not finished yet'; // its lesson has no steps
  return done === of ? 'Not all tests pass' : `${done} of ${of} steps`;
}
