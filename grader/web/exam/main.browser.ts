/** The script of a student's exam file. */
import { html, nothing, render } from 'lit-html';
import { live } from 'lit-html/directives/live.js';
import { decodeBase64 } from '../page/base64.ts';
import { download } from '../page/download.browser.ts';
import { pageData } from '../page/panes.browser.ts';
import type { Position } from '../playground/challenge/position.ts';
import { positionsFrom } from '../playground/challenge/positions.browser.ts';
import { deliveryRules } from '../playground/challenge/texts.browser.ts';
import { ChallengeView } from '../playground/challenge/view.browser.ts';
import type { Answer, ExamChallenge, ExamData, HandIn } from './page-data.ts';
import { renaming } from './renaming.ts';
import { SavedWork } from './saved-work.browser.ts';

const CAUSE_LENGTH_MAX = 1000;

const data = pageData<ExamData>();
const work = new SavedWork(data.heading.code);
/** For each flaw, once its challenge has loaded. */
const rules: Pick<Position, 'limits' | 'network'>[] = [];
const elementById = (id: string) => document.getElementById(id) as HTMLElement; // `examPage` or `show` has made it

show();
data.challenges.forEach(startChallenge);
addEventListener('storage', show);
addEventListener('beforeunload', (event) => {
  if (work.isBlocked && work.read('downloaded') !== handInText()) event.preventDefault();
});

function startChallenge({ world, nodes, situation, guarantee, graph }: ExamChallenge, nth: number): void {
  const rename = renaming(nodes, data.numbers);
  const positionAfter = positionsFrom(data.workerCode, world, new Blob([decodeBase64(graph)]));
  new ChallengeView(elementById(`challenge-${nth}`), {
    text: rename({ objective: `Break the guarantee “${guarantee}”`, task: situation }),
    positionAfter: async (moves) => rename(await positionAfter(rename(moves))),
    moves: work.readMoves(`moves ${nth}`),
    onChange({ moves, violation, limits, network }) {
      rules[nth] = { limits, network };
      work.writeMoves(`moves ${nth}`, moves);
      if (violation !== undefined) work.writeMoves(`win ${nth}`, moves);
      show();
    },
    afterWin: () => html`<p>Your hand-in keeps your latest win, even if you play on.</p>
      <button type="button" @click=${() => elementById(`cause-${nth}`).focus()}>Explain the cause</button>`,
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
  render(data.challenges.map(flawSection), elementById('flaws'));
  render(handInBar(), elementById('hand-in'));
}

function flawSection({ flaw, nodes }: ExamChallenge, nth: number) {
  const cause = work.read(`cause ${nth}`);
  const save = ({ target }: { target: HTMLTextAreaElement }) => {
    work.write(`cause ${nth}`, target.value);
    show();
  };
  return html`<section id="flaw-${nth + 1}">
    <div class="question">
      <h2>Flaw ${nth + 1}</h2>
      <p class="card failed">${renaming(nodes, data.numbers)(flaw)}</p>
      ${rulesParagraphs(nth)}
      <label class="cause">
        <b>The cause, in two sentences.</b> What does the flaw let happen that the correct program prevents? Why does
        that break the guarantee?
        <textarea id="cause-${nth}" rows="5" maxlength=${CAUSE_LENGTH_MAX} .value=${live(cause)} @input=${save}
        ></textarea>
      </label>
    </div>
    <div id="challenge-${nth}"></div>
  </section>`;
}

function rulesParagraphs(nth: number) {
  if (rules[nth] === undefined) return nothing;
  const { limits, network } = rules[nth];
  return html`<p><b>Limits:</b> This challenge allows ${limits}.</p>
    <p><b>Network:</b> ${deliveryRules[network]}</p>`;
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
