/** The script of a student's exam file. */
import { html, nothing, render } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import { download } from '../page/download.browser.ts';
import { pageData } from '../page/panes.browser.ts';
import { positionsFrom } from '../playground/challenge/positions.browser.ts';
import { ChallengeView } from '../playground/challenge/view.browser.ts';
import type { Answer, ExamChallenge, ExamData, HandIn } from './page-data.ts';
import { renaming } from './renaming.ts';
import { SavedWork } from './saved-work.browser.ts';

const CAUSE_LENGTH_MAX = 1000;

const data = pageData<ExamData>();
const work = new SavedWork(data.heading.code);
const elementOf = (id: string) => document.getElementById(id) as HTMLElement; // `examPage` or `show` has made it

show();
data.challenges.forEach(startChallenge);
addEventListener('storage', show);
addEventListener('beforeunload', (event) => {
  if (work.isBlocked && work.read('downloaded') !== handInText()) event.preventDefault();
});

function startChallenge({ world, nodes, situation, guarantee, graph }: ExamChallenge, nth: number): void {
  const rename = renaming(nodes, data.numbers);
  const bytes = Uint8Array.from(atob(graph), (it) => it.charCodeAt(0));
  const positionAfter = positionsFrom(data.workerCode, world, new Blob([bytes]));
  new ChallengeView(elementOf(`challenge-${nth}`), {
    text: rename({ objective: `Break the guarantee “${guarantee}”`, task: situation }),
    positionAfter: async (moves) => rename(await positionAfter(rename(moves))),
    moves: work.readMoves(`moves ${nth}`),
    onChange({ moves, violation }) {
      work.writeMoves(`moves ${nth}`, moves);
      if (violation !== undefined) work.writeMoves(`win ${nth}`, moves);
      show();
    },
    afterWin: () => html`<p>Your hand-in keeps your latest win, even if you play on. Now explain the cause below.</p>`,
  });
}

function answers(): Answer[] {
  return data.challenges.map((_, nth) => ({ moves: work.readMoves(`win ${nth}`), cause: work.read(`cause ${nth}`) }));
}

function handInText(): string {
  const handIn: HandIn = { ...data.heading, answers: answers() };
  return `${JSON.stringify(handIn, null, 2)}\n`;
}

function show(): void {
  render(data.challenges.map(flawSection), elementOf('flaws'));
  render(handInBar(), elementOf('hand-in'));
}

function flawSection({ flaw, nodes }: ExamChallenge, nth: number) {
  const cause = work.read(`cause ${nth}`);
  const save = ({ target }: { target: HTMLTextAreaElement }) => {
    work.write(`cause ${nth}`, target.value);
    show();
  };
  return html`<section id="flaw-${nth + 1}">
    <h2>Flaw ${nth + 1}</h2>
    <p class="card failed">${renaming(nodes, data.numbers)(flaw)}</p>
    <div id="challenge-${nth}"></div>
    <label class="cause">
      <b>The cause, in two sentences.</b> What does the flaw let happen that the correct program prevents? Why does that
      break the guarantee?
      <textarea rows="4" maxlength=${CAUSE_LENGTH_MAX} .value=${live(cause)} @input=${save}></textarea>
    </label>
  </section>`;
}

function handInBar() {
  const save = () => {
    download(data.fileName, handInText());
    work.write('downloaded', handInText());
    show();
  };
  const warning = html`<p class="card warning" role="alert">
    This browser cannot save your work. Do not reload or close the page before you have downloaded your hand-in.
  </p>`;
  return html`${work.isBlocked ? warning : nothing}
    <ul>${answers().map(progressOf)}</ul>
    <button type="button" class="primary" @click=${save}>Download hand-in</button>
    <p role="status">${downloadStatus()}</p>`;
}

function progressOf({ moves, cause }: Answer, nth: number) {
  const run = moves.length > 0 ? 'won' : 'not won';
  const sentences = cause.trim() === '' ? 'no cause' : 'explained';
  return html`<li><a href="#flaw-${nth + 1}">Flaw ${nth + 1}</a>: ${run}, ${sentences}</li>`;
}

function downloadStatus(): string {
  const downloaded = work.read('downloaded');
  if (downloaded === '') return '';
  if (downloaded === handInText()) return 'Now hand in your newest download.';
  return 'Your answers have changed, so download them again.';
}
