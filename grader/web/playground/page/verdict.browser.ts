/** What the page has to say: why the run has ended, and what is wrong with the program. */
import { html, nothing } from 'lit-html';
import { explanationOf } from '../../../views/reports/explanation.ts';
import type { Ending, Frame } from '../frame.ts';
import { assumptionOf } from '../restrictions.ts';
import type { Player } from './player.browser.ts';
import { problemList, withLinks } from './sources.browser.ts';
import { button } from './widgets.browser.ts';

export function verdict(player: Player, frame: Frame | undefined) {
  const { error, program } = player;
  const ending = frame?.ending;
  const hasProblems = program !== undefined && program.problems.length > 0;
  // A file with problems is left out of the program, so its class is missing. Saying so would only confuse.
  const isFollowOn = hasProblems && ending?.kind === 'failed' && frame?.at === 0;
  return html`<div class="verdict" role="alert">
      ${frame?.isScripted ? scripted(player, frame) : nothing}
      ${frame?.outsideModel.length ? outsideModel(frame) : nothing}
      ${error === '' ? nothing : html`<p class="card failed">${error}</p>`}
      ${hasProblems ? problemList(player, program.problems) : nothing}
      ${ending && !isFollowOn ? ended(player, ending) : nothing}
    </div>`;
}

function outsideModel(frame: Frame) {
  const assumptions = new Intl.ListFormat('en-GB').format(frame.outsideModel.map(assumptionOf));
  return html`<p class="card warning"><b>This world assumes that ${assumptions}.</b>
    From here on, even a correct program may get stuck or fail. Rewind to take that back.</p>`;
}

function scripted(player: Player, { ending }: Frame) {
  const takeOver = ending
    ? 'To take over from the test, rewind to any event and make a move.'
    : button('Take over from here', () => player.act());
  return html`<p class="card">This is the schedule of the test <code>${player.run.test}</code>, with the current program.
    ${takeOver}</p>`;
}

function ended(player: Player, ending: Ending) {
  if (ending.kind !== 'failed') {
    const { rule } = player.run;
    const finished = `The test's schedule has ended, and the program ${rule ? `does not violate ${rule}` : 'has not failed'}.`;
    return ending.kind === 'finished'
      ? html`<p class="card won">${finished}</p>`
      : html`<p class="card">The run has reached its event limit. Rewind it, or start again.</p>`;
  }
  const { counterexample, engineNote } = ending;
  const { menu } = player.options;
  const [last] = counterexample.events;
  const isTodo = last?.kind === 'handler' && last.nodeError?.kind === 'todo';
  const rows = explanationOf(counterexample, { folder: player.program?.folder ?? '' });
  if (engineNote !== undefined) rows.push({ term: 'JavaScript says', text: engineNote });
  const title = isTodo ? 'This step is still to do' : (counterexample.property ?? 'The program failed');
  const challenges =
    menu.challenges.length === 0 ? '' : ' Until then, try a challenge from the menu: it needs no code.';
  return html`<div class="card ${isTodo ? '' : 'failed'}">
    <h2>${counterexample.property === null ? title : html`The run violates <code>${title}</code>`}</h2>
    <dl>${rows.map(({ term, text }) => html`<dt>${term}</dt><dd>${withLinks(player, text)}</dd>`)}</dl>
    ${isTodo ? html`<p>Once you have written it, the run starts again.${challenges}</p>` : nothing}
  </div>`;
}
