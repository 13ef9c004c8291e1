/** Saves the run so far as a download: a replay file, a scenario or a figure. */
import { html } from 'lit-html';
import { download } from '../../page/download.browser.ts';
import { figureSource } from '../figure-source.ts';
import { scenarioSource } from '../scenario-source.ts';
import type { Player } from './player.browser.ts';
import { button, dropDown } from './widgets.browser.ts';

type Form = 'replay' | 'scenario' | 'figure';

export function saveControl(player: Player) {
  if (player.options.shareRun) return button('Share', () => player.share());
  if (!player.options.hasFiles) return button('Save run', () => save(player, 'replay'));
  const item = (label: string, form: Form, purpose: string) =>
    html`<dt>${button(label, () => save(player, form))}</dt><dd>${purpose}</dd>`;
  return dropDown(
    'Save',
    html`<dl>
      ${item('Replay', 'replay', 'a file that opens this run again')}
      ${item('Scenario', 'scenario', 'a test that repeats your actions')}
      ${item('Figure', 'figure', 'a diagram for lecture notes')}
    </dl>`,
  );
}

async function save(player: Player, form: Form): Promise<void> {
  player.setPlaying(false);
  const saved = await player.save();
  const { frame } = player;
  if (saved === undefined || frame === undefined) return;
  const lab = player.options.lab.id;
  const run = { ...player.run, actions: saved.actions };
  const name = `${lab.slice(0, 2)}-${run.test}`;
  const variant = /^variant (.+)/.exec(player.program?.label ?? '')?.[1];
  const breaks = frame.ending?.kind === 'failed' ? frame.ending.counterexample.property : null;
  const forms: { readonly [F in Form]: readonly [file: string, content: BlobPart, next: string] } = {
    replay: [`${name}.lockstep`, saved.transcript, 'Pass its path to npx lockstep replay, or to npx lockstep play.'],
    scenario: [
      `${name}.test.ts`,
      scenarioSource(lab, run, { ending: frame.ending, nodes: saved.nodes }),
      `Move it to labs/${lab}/tests/, then run: npx vitest run ${name}`,
    ],
    figure: [
      `${name}.figure.ts`,
      figureSource({ lab, run, variant, breaks, last: frame.latest?.n ?? 0 }),
      "Paste it into a chapter's figures.ts, and write :::figure played in its notes.",
    ],
  };
  const [file, content, next] = forms[form];
  download(file, content);
  player.say(`Downloaded ${file}. ${player.options.hasFiles ? next : ''}`);
}
