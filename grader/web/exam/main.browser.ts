/** The script of a student's exam file. */
import { html, nothing, render } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import { decodeBase64 } from '../page/base64.ts';
import { download } from '../page/download.browser.ts';
import { pageData } from '../page/panes.browser.ts';
import { wonIn } from '../playground/challenge/panel.browser.ts';
import type { Position } from '../playground/challenge/position.ts';
import { positionsFrom } from '../playground/challenge/positions.browser.ts';
import { countOfMoves } from '../playground/challenge/progress.ts';
import { deliveryRules, withCode } from '../playground/challenge/texts.browser.ts';
import { ChallengeView } from '../playground/challenge/view.browser.ts';
import { stepsBetween } from './attempts.ts';
import type { Answer, ExamChallenge, ExamData, HandIn } from './page-data.ts';
import { renaming } from './renaming.ts';
import { SavedWork } from './saved-work.browser.ts';

const CAUSE_LENGTH_MAX = 1000;

const data = pageData<ExamData>();
const work = new SavedWork(data.heading.code);
const elementById = (id: string) => document.getElementById(id) as HTMLElement; // the page has it by then

render(data.challenges.map(flawSection), elementById('flaws'));
const views = data.challenges.map(startChallenge);
show();
addEventListener('storage', show);
addEventListener('beforeunload', (event) => {
  if (work.isBlocked && work.read('downloaded') !== handInText()) event.preventDefault();
});

function flawSection(_: ExamChallenge, nth: number) {
  return html`<section id="flaw-${nth + 1}" aria-label="Flaw ${nth + 1}"></section>`;
}

function startChallenge(challenge: ExamChallenge, nth: number): ChallengeView {
  const { world, nodes, flaw, situation, guarantee, graph } = challenge;
  const rename = renaming(nodes, data.numbers);
  const positionAfter = positionsFrom(data.workerCode, world, new Blob([decodeBase64(graph)]));
  const title = `Flaw ${nth + 1}`;
  const text = rename({ objective: `Break the guarantee “${guarantee}”`, task: situation, flaw });
  return new ChallengeView(elementById(`flaw-${nth + 1}`), {
    text: { ...text, title, headline: 'The guarantee is broken' },
    positionAfter: async (moves) => rename(await positionAfter(rename(moves))),
    moves: work.readMoves(`moves ${nth}`),
    onChange({ moves, violation }) {
      work.addToHistory(`history ${nth}`, stepsBetween(work.readMoves(`moves ${nth}`), moves));
      work.writeMoves(`moves ${nth}`, moves);
      if (violation !== undefined) work.writeMoves(`win ${nth}`, moves);
      show();
    },
    bar: () => ({ start: html`<p class="series"><b>${title} of ${data.challenges.length}</b></p>` }),
    panel: ({ own }) => ({ header: question(text, own), body: html``, actions: causeField(nth, own) }),
  });
}

function question(text: { objective: string; task: string; flaw: string }, position: Position) {
  const { violation, limits, network } = position;
  const win = html`${wonIn(position)}
    <p>${withCode(violation ?? '')} Your hand-in keeps your latest win, even if you play on.</p>`;
  return html`${violation === undefined ? nothing : win}
    <p class="card warning"><b>The flaw:</b> ${withCode(text.flaw)}</p>
    <p class="objective"><b>Goal:</b> ${withCode(text.objective)}</p>
    <p>${withCode(text.task)}</p>
    <p class="quiet">This challenge allows ${limits}. ${deliveryRules[network]}</p>`;
}

function causeField(nth: number, { moves, fewestMoves }: Position) {
  const save = ({ target }: { target: HTMLTextAreaElement }) => {
    work.write(`cause ${nth}`, target.value);
    show();
  };
  return html`<label class="cause">
      <b>The cause, in two sentences.</b> What does the flaw let happen that the correct program prevents? Why does that
      break the guarantee?
      <textarea rows="4" maxlength=${CAUSE_LENGTH_MAX} .value=${live(work.read(`cause ${nth}`))} @input=${save}
      ></textarea>
    </label>
    <div class="score"><p><b>${countOfMoves(moves)}.</b> It can be done in ${fewestMoves}.</p></div>`;
}

function answers(): Answer[] {
  return data.challenges.map((_, nth) => ({
    moves: work.readMoves(`win ${nth}`),
    cause: work.read(`cause ${nth}`),
    history: work.readHistory(`history ${nth}`),
  }));
}

function handInText(): string {
  const handIn: HandIn = { ...data.heading, answers: answers() };
  return `${JSON.stringify(handIn, null, 2)}\n`;
}

function show(): void {
  for (const view of views) view.update();
  render(handInBar(), elementById('hand-in'));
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
    <ul>${answers().map(progressItem)}</ul>
    <button type="button" class="primary" @click=${save}>Download hand-in</button>
    <p role="status">${downloadStatus()}</p>`;
}

function progressItem({ moves, cause }: Answer, nth: number) {
  const run = moves.length > 0 ? 'won' : 'not won';
  const sentences = cause.trim() === '' ? 'not explained' : 'explained';
  return html`<li><a href="#flaw-${nth + 1}">Flaw ${nth + 1}</a>: ${run}, ${sentences}</li>`;
}

/** An unfinished exam is downloaded without a question, because time may be about to run out. */
function downloadStatus() {
  const downloaded = work.read('downloaded');
  if (downloaded === '') return nothing;
  if (downloaded !== handInText()) return html`<strong>Your answers have changed, so download them again.</strong>`;
  const isFinished = answers().every(({ moves, cause }) => moves.length > 0 && cause.trim() !== '');
  const warning = html`<strong>You have downloaded an unfinished exam.</strong> You can go on and download it again.`;
  return html`${isFinished ? nothing : warning} Hand in the newest copy of <b>${data.fileName}</b>.`;
}
