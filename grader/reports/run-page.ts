/** A failing run as one self-contained page: all its events, where a terminal shows an excerpt. */
import type { GradeReport } from '../judge/report.ts';
import { shortLab } from './commands.ts';
import { againCommand, drawingLines, type FailedTest, labelOf, ruleWords, runLines, runWords } from './failure.ts';
import { shown, styleOf } from './style.ts';

const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

const css = `:root { color-scheme: light dark; }
body { font: 16px/1.5 system-ui, sans-serif; max-width: 75rem; margin: 2rem auto; padding: 0 1rem; }
dl { display: grid; grid-template-columns: max-content minmax(0, 50rem); gap: .3rem 1.2rem; }
dt { font-weight: 600; } dd { margin: 0; }
pre { font: 14px/1.17 "DejaVu Sans Mono", Menlo, Consolas, monospace; overflow-x: auto; }
pre b { background: Mark; color: MarkText; scroll-margin: 40vh; }
pre span { display: inline-block; width: 1ch; }`;

export function renderRunPage(report: GradeReport, given: FailedTest): string {
  const test = shown(given, true);
  const { failure } = test;
  const style = styleOf({ width: 130, color: false, unicode: true });
  const marks = [style.circled(1), style.circled(2)];
  const row = (term: string, text: string | null) =>
    text === null ? [] : [`<dt>${term}</dt><dd>${escaped(text)}</dd>`];
  const rows = [
    ...row('Test', test.title),
    ...row('Rule', failure.rule && ruleWords(failure.rule, failure.source)),
    ...row(labelOf(test.verdict, failure), failure.because),
    ...row('Where', failure.where && `${failure.where.file}:${failure.where.line}`),
    ...failure.facts.flatMap(({ text }, i) => row(`<a href="#fact-${i}">${marks[i]}</a>`, text)),
    ...row('Likely', failure.cause),
    ...row('Read', failure.lecture && `lectures/${failure.lecture}`),
    ...row('Run', runWords(test)),
    ...row('Again', againCommand(report, test)),
  ];
  const lines = [...drawingLines(failure, style), ...runLines(failure, style, failure.events.length)].map((line) =>
    marks.reduce(
      (html, mark, i) =>
        line.slice(0, 4).includes(mark) ? `<b id="fact-${i}">${html.replace(mark, `<span>${mark}</span>`)}</b>` : html,
      escaped(line),
    ),
  );
  const title = escaped(`Lab ${shortLab(report.lab.id)} · part ${test.part} · ${test.id}`);
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${title}</title>
<style>${css}</style>
<h1>${title}</h1>
<dl>${rows.join('\n')}</dl>
<pre tabindex="0">${lines.join('\n')}</pre>
</html>
`;
}
