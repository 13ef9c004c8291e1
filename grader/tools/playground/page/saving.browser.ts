/** Saves the run so far as a download: a replay file, a scenario or a figure. */
import { html } from 'lit-html';
import { figureSource } from '../figure-source.ts';
import { button } from './controls.browser.ts';
import type { Player } from './player.browser.ts';

type Form = 'replay' | 'scenario' | 'figure';

export function saveButtons(player: Player) {
  if (!player.options.hasFiles)
    return html`<span class="save">${button('Save run', () => save(player, 'replay'))}</span>`;
  return html`<span class="save" role="group" aria-label="Save as">Save as
    ${button('Replay', () => save(player, 'replay'))}
    ${button('Scenario', () => save(player, 'scenario'), undefined, player.challenge !== undefined)}
    ${button('Figure', () => save(player, 'figure'))}</span>`;
}

async function save(player: Player, form: Form): Promise<void> {
  player.setPlaying(false);
  const saved = await player.save();
  const { frame } = player;
  if (saved === undefined || frame === undefined) return;
  const lab = player.options.lab.id;
  const name = `${lab.slice(0, 2)}-${saved.run.test}`;
  const variant = player.challenge ? player.challenge.variant : /^variant (.+)/.exec(player.program?.label ?? '')?.[1];
  const breaks = frame.ending?.kind === 'failed' ? frame.ending.counterexample.property : null;
  const forms: { readonly [F in Form]: readonly [file: string, content: BlobPart, next: string] } = {
    replay: [`${name}.lockstep`, saved.transcript, 'Pass its path to npx lockstep replay, or to npx lockstep play.'],
    scenario: [`${name}.test.ts`, saved.scenario, `Move it to labs/${lab}/tests/, then run: npx vitest run ${name}`],
    figure: [
      `${name}.figure.ts`,
      figureSource({ lab, run: saved.run, variant, breaks, last: frame.events[0]?.n ?? 0 }),
      "Paste it into a chapter's figures.ts, and write :::figure played in its notes.",
    ],
  };
  const [file, content, next] = forms[form];
  const href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: file }).click();
  player.say(`Downloaded ${file}. ${player.options.hasFiles ? next : ''}`);
}
