/** What the page has to say: why the run has ended, and what is wrong with the program. */
import { html, nothing } from 'lit-html';
import { isWalk } from '../../../engine/simulator/walk-moves.ts';
import { explanationOf } from '../../../views/reports/explanation.ts';
import { banner } from '../../stage/banner.browser.ts';
import { bannerOf } from '../../stage/violation.ts';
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
  const { test, choices = [] } = player.run;
  const whose = isWalk(choices) ? 'that the search for harm found' : html`of the test <code>${test}</code>`;
  return html`<p class="card">This is the schedule ${whose}, with the current program. ${takeOver}</p>`;
}

function ended(player: Player, ending: Ending) {
  if (ending.kind !== 'failed') {
    const { rule } = player.run;
    const finished = `The test's schedule has ended, and the program ${rule ? `does not violate ${rule}` : 'has not failed'}.`;
    return ending.kind === 'finished'
      ? html`<p class="card won">${finished}</p>`
      : html`<p class="card">The run has reached its event limit. Rewind it, or start again.</p>`;
  }
  if (ending.counterexample.property !== null) return nothing; // it has a banner
  const [last] = ending.counterexample.events;
  if (last?.kind !== 'handler' || last.nodeError?.kind !== 'todo')
    return html`<div class="card failed"><h2>The program failed</h2>${explanation(player, ending)}</div>`;
  const { challenges } = player.options.menu;
  const meanwhile = challenges.length === 0 ? '' : ' Until then, try a challenge from the menu: it needs no code.';
  return html`<div class="card"><h2>This step is still to do</h2>${explanation(player, ending)}
    <p>Once you have written it, the run starts again.${meanwhile}</p></div>`;
}

type Failure = Extract<Ending, { kind: 'failed' }>;

/** Undefined unless the run has violated a rule. An exception violates none. */
export const violationIn = ({ ending }: Frame): Failure | undefined =>
  ending?.kind === 'failed' && ending.counterexample.property !== null ? ending : undefined;

export function failureBanner(frame: Frame) {
  const violation = violationIn(frame);
  return violation && html`<div role="alert">${banner(bannerOf(violation.counterexample))}</div>`;
}

export function explanation(player: Player, { counterexample, engineNote }: Failure) {
  const rows = explanationOf(counterexample, player.program?.folder ?? '');
  if (engineNote !== undefined) rows.push({ term: 'JavaScript says', text: engineNote });
  return html`<dl>${rows.map(({ term, text }) => html`<dt>${term}</dt><dd>${withLinks(player, text)}</dd>`)}</dl>`;
}
