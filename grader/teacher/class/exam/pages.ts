/** The examiner's key: each flaw with its model answer and a shortest win. */
import { harmless } from '../../../engine/trace/text.ts';
import { escaped } from '../../../views/picture/svg-text.ts';
import { plural } from '../../../views/reports/style.ts';
import { MARKS } from '../../../web/exam/page-data.ts';
import { bundle } from '../../../web/page/bundle.ts';
import { headOf } from '../../../web/page/document.ts';
import type { Position } from '../../../web/playground/challenge/position.ts';
import { sentence } from '../../../web/playground/challenge/sentence.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { versionName } from './deal.ts';

const safe = (text: string): string => escaped(harmless(text));

const RUBRIC =
  'For a cause, give 1 mark for what the flaw lets happen that the correct program prevents, and 1 for why that ' +
  'breaks the guarantee. Accept any wording, but give nothing for only repeating the flaw or the guarantee.';

const examinerPage = async (title: string, parts: readonly string[]): Promise<string> => `<!doctype html>
<html lang="en">
<head>
${headOf(safe(title), {})}
<style>${await bundle(new URL('./examiner.css', import.meta.url))}</style>
</head>
<body>
<main>
<h1>${safe(title)}</h1>
${parts.join('\n')}
</main>
</body>
</html>
`;

export function keyPage(title: string, versions: readonly (readonly ProvenFlaw[])[]): Promise<string> {
  const articles = versions.map(
    (flaws, version) =>
      `<article><h2>Version ${versionName(version)}</h2>${flaws.map(modelAnswerHtml).join('')}</article>`,
  );
  return examinerPage(`Key · ${title}`, [
    `<p><b>For the examiner only.</b> Any winning run earns ${MARKS.run} marks. ${RUBRIC}</p>`,
    '<p>Students see longer node numbers with the same first digit, such as s147 for s1.</p>',
    overviewHtml(versions),
    ...articles,
  ]);
}

function overviewHtml(versions: readonly (readonly ProvenFlaw[])[]): string {
  const rows = versions.flatMap((flaws, version) =>
    flaws.map(({ variant, flaw, part, answer }, nth) => {
      const link = `<a href="#${safe(variant)}">${versionName(version)}, flaw ${nth + 1}</a>`;
      return `<tr><th>${link}</th><td>${safe(flaw)}</td><td>${safe(part)}</td><td>${answer.length}</td></tr>`;
    }),
  );
  return `<table><tr><th>Version</th><th>Flaw</th><th>Part</th><th>Fewest moves</th></tr>${rows.join('')}</table>`;
}

function modelAnswerHtml(flaw: ProvenFlaw, nth: number): string {
  const run = flaw.game.position(flaw.answer);
  return `<h3 id="${safe(flaw.variant)}">Flaw ${nth + 1}:
<code>${safe(flaw.variant)}</code> (part ${safe(flaw.part)})</h3>
<p>${safe(flaw.flaw)}</p>
<p class="aside">${safe(flaw.situation)}</p>
<p><b>Limits:</b> This challenge allows ${safe(flaw.game.position([]).limits)}.</p>
<p><b>Guarantee:</b> ${safe(flaw.guarantee)}</p>
<p class="card won"><b>Model answer</b><br>${safe(flaw.cause)}</p>
<details open><summary>A shortest win has ${plural(run.moves.length, 'move')}</summary>${runHtml(run)}</details>`;
}

/** In the words that a student sees. */
function runHtml({ history, log, violation = '' }: Position): string {
  const items = history.map(({ cause, effects, message }) => {
    // Two messages may have the same words, and differ only in a field such as the term.
    const fields = message === undefined ? '' : ` <code>${safe(message.raw)}</code>`;
    return `<li>${safe(sentence(cause))}${fields} <span class="aside">${safe(effects)}</span></li>`;
  });
  const events = log.map(({ move, text }) => `<dt>${move === 0 ? 'Start' : `Move ${move}`}</dt><dd>${safe(text)}</dd>`);
  return `<ol>${items.join('')}</ol><p><b>${safe(violation)}</b></p>
<details class="aside"><summary>Every event in full</summary><dl>${events.join('')}</dl></details>`;
}
