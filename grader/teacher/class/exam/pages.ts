/** The examiner's pages: the key, and the page for marking. They show what students wrote, so they have no script. */
import { harmless, shorten } from '../../../engine/trace/text.ts';
import { escaped } from '../../../views/picture/svg-text.ts';
import { plural } from '../../../views/reports/style.ts';
import { MARKS } from '../../../web/exam/page-data.ts';
import { bundle } from '../../../web/page/bundle.ts';
import { headOf } from '../../../web/page/document.ts';
import type { MoveSummary } from '../../../web/playground/challenge/position.ts';
import { sentence } from '../../../web/playground/challenge/sentence.ts';
import type { ProvenFlaw } from '../../check/flaws.ts';
import { versionName } from './deal.ts';
import { nameAndId, type RejectedFile } from './hand-ins.ts';
import { LISTED_MOVES_MAX, type MarkedExam, type MarkedFlaw, type ReplayedRun, replay } from './mark-answers.ts';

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
  const run = replay(flaw.answer, flaw, (it) => it);
  return `<h3 id="${safe(flaw.variant)}">Flaw ${nth + 1}:
<code>${safe(flaw.variant)}</code> (part ${safe(flaw.part)})</h3>
<p>${safe(flaw.flaw)}</p>
<p class="aside">${safe(flaw.situation)}</p>
<p><b>Limits:</b> This challenge allows ${safe(flaw.game.position([]).limits)}.</p>
<p><b>Guarantee:</b> ${safe(flaw.guarantee)}</p>
${cardHtml('Model answer', flaw.cause, 'won')}
<details open><summary>A shortest win has ${plural(run.moves.length, 'move')}</summary>${runHtml(run)}</details>`;
}

export function markingPage(
  title: string,
  exams: readonly MarkedExam[],
  rejected: readonly RejectedFile[],
): Promise<string> {
  const items = rejected.map(({ label, why }) => `<li><code>${safe(label)}</code>: ${safe(why)}</li>`);
  return examinerPage(`Marking · ${title}`, [
    `<p>Fill in the empty cells for runs and causes in marks.csv, which has the students in this order. ${RUBRIC}</p>`,
    items.length === 0 ? '' : `<h2>Files that do not count</h2><ul>${items.join('')}</ul>`,
    ...exams.map(studentHtml),
  ]);
}

function studentHtml({ exam, version, files, flaws, remarks }: MarkedExam): string {
  return `<article>
<h2>${safe(nameAndId(exam))}</h2>
<p class="aside">Seat ${exam.seat} · version ${versionName(version)} · ${safe(files.join(', ')) || 'no hand-in'}</p>
${remarks.length === 0 ? '' : `<p class="card warning">${safe(remarks.join(' '))}</p>`}
${flaws.map(answerHtml).join('\n')}
</article>`;
}

function answerHtml({ flaw, runs, causes }: MarkedFlaw, nth: number): string {
  const heading = `Cause ${nth + 1}`;
  const cards = causes.map(({ label, cause }) =>
    cardHtml(causes.length > 1 ? `${heading} in ${label}` : heading, cause),
  );
  const replays = runs.map((run) => {
    const verdict = run.isWon ? `wins in ${plural(run.moves.length, 'move')}` : 'does not win';
    return `<details><summary>Run ${nth + 1} ${verdict}</summary>${runHtml(run)}</details>`;
  });
  return `<h3>Flaw ${nth + 1}</h3>
<p class="aside">${safe(flaw.flaw)} <b>Guarantee:</b> ${safe(flaw.guarantee)}</p>
<div class="beside">
<div>${cards.join('') || '<p>No cause was handed in.</p>'}</div>
${cardHtml('Model answer', flaw.cause, 'won')}
</div>
${replays.join('') || '<p>No run was handed in.</p>'}`;
}

function cardHtml(heading: string, text: string, kind = ''): string {
  const lines = text.split(/[\r\n]+/).map(safe);
  return `<p class="card ${kind}"><b>${safe(heading)}</b><br>${lines.join('<br>')}</p>`;
}

function runHtml({ moves, summaries, log, outcome }: ReplayedRun): string {
  const listed = moves.slice(0, LISTED_MOVES_MAX);
  const rest = moves.length > listed.length ? `<p>… and ${moves.length - listed.length} more.</p>` : '';
  const items = listed.map((move, nth) => `<li>${moveHtml(move, summaries[nth])}</li>`);
  const events = log
    .filter(({ move }) => move <= listed.length)
    .map(({ move, text }) => `<dt>${move === 0 ? 'Start' : `Move ${move}`}</dt><dd>${safe(text)}</dd>`);
  return `<ol>${items.join('')}</ol>${rest}<p><b>${safe(outcome)}</b></p>
<details class="aside"><summary>Every event in full</summary><dl>${events.join('')}</dl></details>`;
}

/** In the words that the student saw. A move that could not be made has only its name. */
function moveHtml(move: string, summary: MoveSummary | undefined): string {
  if (summary === undefined) return `<code>${safe(shorten(move, 100))}</code>`;
  return `${safe(sentence(summary.cause))} <span class="aside">${safe(summary.effects)}</span>`;
}
