/** The sheets and the key, as HTML for printing. A sheet has exactly two pages, so it can be printed double-sided. */
import { harmless, shorten, widthOf } from '../../../engine/trace/text.ts';
import { blankComments } from '../../../grading/work/skeleton.ts';
import { escaped } from '../../../views/picture/svg-text.ts';
import { quoted } from '../../../views/reports/commands.ts';
import { counterexampleFigures } from '../../../views/reports/figures.ts';
import { bundle } from '../../../web/page/bundle.ts';
import { headOf } from '../../../web/page/document.ts';
import { linesOf } from '../../check/mutation.ts';
import type { Submission } from '../submissions/submission.ts';
import type { Binding, EventQuestion, MutationQuestion, Question } from './questions.ts';
import { inOneColumn, inTwoColumns, type StateTable } from './state-table.ts';

export const MARKS_PER_QUESTION = 2;

export interface Sheet {
  readonly student: Pick<Submission, 'name' | 'id' | 'folder'>;
  /** The program. */
  readonly files: ReadonlyMap<string, string>;
  readonly questions: readonly Question[];
  /** Printed on both the sheet and its key, to show that they belong together. */
  readonly code: string;
  /** The quiz's folder, as seen from the top of the course, with `/` as the separator. */
  readonly folder: string;
}

/** A sheet as JSON data, for the desk. */
export interface KeptSheet extends Omit<Sheet, 'files' | 'folder'> {
  readonly files: readonly (readonly [name: string, text: string])[];
}

/** Where the run that confirms an answer is saved, relative to the key. `nth` counts from 0. */
export const runPath = ({ student }: Sheet, nth: number): string => `runs/${student.folder}-${nth + 1}.lockstep`;

export const transcriptForQuestion = (it: Question) => (it.kind === 'mutation' ? it.counterexample : it).transcript;

/** How many printed lines of code fit on a whole page, on half a page, and in the key; and how wide they are. */
const LINES = { page: 34, half: 12, key: 3 };
const COLUMNS = 95;
/** In pixels. It is printed at about four fifths of its size. */
const DIAGRAM_WIDTH = 860;

const safe = (text: string): string => escaped(harmless(text));
const code = (text: string): string => `<code>${safe(text)}</code>`;

const pageOf = async (title: string, body: string): Promise<string> => `<!doctype html>
<html lang="en">
<head>
${headOf(safe(title), {})}
<style>${await bundle(new URL('./quiz.css', import.meta.url))}</style>
</head>
<body>
${body}
</body>
</html>
`;

export function quizPage(title: string, sheets: readonly Sheet[], kind: 'sheet' | 'key'): Promise<string> {
  const pages = sheets.map((it) => (kind === 'key' ? answerKeyHtml(title, it) : sheetHtml(title, it)));
  return pageOf(`${title}: ${kind === 'key' ? 'key to the quiz' : 'quiz'}`, pages.join('\n'));
}

/** The key for one question, for the desk. It has no name, and so no command to replay the run. */
export function questionKeyPage(question: Question, nth: number, sheet: Pick<Sheet, 'files'>): Promise<string> {
  return pageOf(
    `Key to question ${nth + 1}`,
    `<article class="page key alone">${keyHtml(question, nth, sheet)}</article>`,
  );
}

function headerHtml(title: string, { student: { name, id }, code: sheet }: Sheet): string {
  const who = shorten(name === id ? name : `${name} (${id})`, 70);
  return `<header><h1>${safe(who)}</h1><span>${safe(title)} · sheet ${sheet}</span></header>`;
}

/** The last question gets the second page. */
function twoPagesHtml(kind: string, header: string, lead: string, sections: readonly string[]): string {
  const front = Math.max(1, sections.length - 1);
  const pages = [[`<p class="lead">${lead}</p>`, ...sections.slice(0, front)], sections.slice(front)];
  return pages.map((parts) => `<article class="page ${kind}">${header}${parts.join('')}</article>`).join('\n');
}

const headings = { handler: 'What does your handler do?', restart: 'What survives a crash?', mutation: 'What breaks?' };

function sectionHtml({ kind }: Question, nth: number, body: string): string {
  const heading = `<h2>${nth + 1}. ${headings[kind]}<span>/ ${MARKS_PER_QUESTION}</span></h2>`;
  return `<section class="${kind}">${heading}${body}</section>`;
}

function sheetHtml(title: string, sheet: Sheet): string {
  const { questions } = sheet;
  const sections = questions.map((question, nth) => {
    const lines = nth === questions.length - 1 ? LINES.page : LINES.half;
    const setting = question.kind === 'mutation' ? changeHtml(question, sheet, lines) : situationHtml(question);
    return sectionHtml(question, nth, `${setting}<p class="ask">${promptOf(question)}</p><div class="space"></div>`);
  });
  const lead =
    'These questions are about the program that you handed in. Answer in words or in code: the values matter, but ' +
    'exact names and syntax do not.';
  return twoPagesHtml('sheet', headerHtml(title, sheet), lead, sections);
}

/** HTML, whose only markup is `<code>`. */
export function promptOf(question: Question): string {
  switch (question.kind) {
    case 'handler':
      return (
        'What does your handler store, send and output, and in which order? Which fields change, and to what? ' +
        'Leave out timers.'
      );
    case 'restart':
      return (
        'What does each of these fields hold when <code>onStart</code> returns? Give its value, or say what it is ' +
        'rebuilt from. Then pick one: why must it survive a crash, or why is it safe to lose?'
      );
    case 'mutation':
      return (
        "Which of the lab's rules or guarantees can now be violated? Describe or draw a run in which that happens: " +
        'who sends what, and which faults are needed, if any?'
      );
    default:
      return question satisfies never;
  }
}

const bindingsHtml = (bindings: readonly Binding[]): string =>
  bindings
    .map(([name, value]) => `<code class="binding"><b>${safe(name)}</b>&nbsp;=&nbsp;${safe(value)}</code>`)
    .join(' ');

const rowsHtml = (rows: Readonly<Record<string, string>>): string =>
  `<dl>${Object.entries(rows)
    .map(([label, html]) => (html === '' ? '' : `<dt>${label}</dt><dd>${html}</dd>`))
    .join('')}</dl>`;

function tableHtml({ nameWidth, rows }: StateTable): string {
  if (rows.length === 0) return '';
  const rowOf = (row: readonly Binding[]) => {
    const span = row.length === 1 ? 3 : 1;
    const cells = row.map(
      ([name, value]) => `<th scope="row">${safe(name)}</th><td colspan="${span}">${safe(value)}</td>`,
    );
    return `<tr>${cells.join('')}</tr>`;
  };
  const columns = '<col class="name"><col>'.repeat(2);
  return `<table style="--name-width: ${nameWidth}ch">${columns}${rows.map(rowOf).join('')}</table>`;
}

function situationHtml(question: EventQuestion): string {
  const who = `Node ${code(question.node)} runs your ${code(question.className)}.`;
  const rows = { Given: tableHtml(inTwoColumns(question.given)), Fields: tableHtml(inTwoColumns(question.fields)) };
  if (question.kind === 'restart')
    return `<p>${who} It crashes between two handlers, while it has these fields, and restarts.</p>${rowsHtml(rows)}`;
  const storage = tableHtml(inOneColumn(question.storage)) || 'empty';
  const state = rowsHtml({ ...rows, Storage: storage, Event: code(question.cause) });
  return `<p>${who} Its storage is shown in full.</p>${state}`;
}

const storageHtml = ({ storage }: EventQuestion): string =>
  storage.length === 0 ? 'empty' : `${bindingsHtml(storage)} and&nbsp;nothing&nbsp;else`;

/** The function, or as many of its lines around the change as fit into `room` printed lines. */
function changeHtml(
  { mutation, function: { name, from, to } }: MutationQuestion,
  { files }: Pick<Sheet, 'files'>,
  room: number,
): string {
  const source = linesOf(files.get(mutation.file));
  // A comment may say exactly what the line is for.
  const lines = withoutComments(source);
  const changed = withoutComments(source.with(mutation.line - 1, mutation.text))[mutation.line - 1] ?? '';
  const heightOf = (text: string) => Math.ceil(widthOf(harmless(text)) / COLUMNS);
  const all = lines
    .map((text, nth) => ({ text, line: nth + 1 }))
    .slice(from - 1, to)
    .filter(({ text }) => text !== '');
  const shown = new Set<number>();
  let height = 0;
  const nearestFirst = all.toSorted((a, b) => Math.abs(a.line - mutation.line) - Math.abs(b.line - mutation.line));
  for (const { text, line } of nearestFirst) {
    height += heightOf(text);
    if (height <= room || line === mutation.line) shown.add(line);
  }
  const excerpt = all.filter(({ line }) => shown.has(line));
  const indent = Math.min(...excerpt.map(({ text }) => text.search(/\S/)));
  const row = (kind: string, label: string | number, text: string, other = text) =>
    `<div class="${kind}"><span>${label}</span>` +
    `<code>${withDifference(text.slice(indent), other.slice(indent))}</code></div>`;
  const isDeleted = changed.trim() === '{}';
  const rows = excerpt.map(({ text, line }) => {
    if (line !== mutation.line) return row('', line, text);
    return row('old', `− ${line}`, text, changed) + (isDeleted ? '' : row('new', '+', changed, text));
  });
  return (
    `<p>This is ${excerpt.length < all.length ? 'part of ' : ''}your ${code(shorten(name, 60))} in ` +
    `${code(mutation.file)}, without comments. Suppose that line ${mutation.line} is ` +
    `${isDeleted ? 'deleted' : 'changed as shown'}.</p><div class="listing">${rows.join('')}</div>`
  );
}

/** Underlines the words that differ from the other line, because a single character is easy to miss. */
function withDifference(line: string, other: string): string {
  const words = line.split(/(?<= )|(?= )/);
  const others = other.split(/(?<= )|(?= )/);
  const from = words.findIndex((word, nth) => word !== others[nth]);
  const to = words.findLastIndex((word, nth) => word !== others.at(nth - words.length)) + 1;
  if (from < 0 || to <= from) return safe(line);
  const part = (start: number, end?: number) => safe(words.slice(start, end).join(''));
  return `${part(0, from)}<u>${part(from, to)}</u>${part(to)}`;
}

const withoutComments = (lines: readonly string[]): string[] =>
  linesOf(blankComments(lines.join('\n'))).map((it) => it.replaceAll('\t', '  ').trimEnd());

function answerKeyHtml(title: string, sheet: Sheet): string {
  const sections = sheet.questions.map((question, nth) =>
    keyHtml(question, nth, sheet, `npx lockstep replay ${quoted(`${sheet.folder}/${runPath(sheet, nth)}`)}`),
  );
  const lead = '<b>For the examiner.</b> Accept any wording that has the same values, and count a slip only once.';
  return twoPagesHtml('key', headerHtml(`Key · ${title}`, sheet), lead, sections);
}

/** `command`: the one that replays the run. */
function keyHtml(question: Question, nth: number, sheet: Pick<Sheet, 'files'>, command?: string): string {
  const body =
    question.kind === 'mutation'
      ? changeHtml(question, sheet, LINES.key) + violationHtml(question, command)
      : situationHtml(question) + answerHtml(question, command);
  return sectionHtml(question, nth, body);
}

function answerHtml(question: EventQuestion, command: string | undefined): string {
  const effects = question.effects.map((it) => `<div>${code(it)}</div>`).join('');
  const rows =
    question.kind === 'handler'
      ? {
          Effects: effects,
          Changes: bindingsHtml(question.changes) || 'none',
          Marks: '1 for the effects, and 1 for the changes.',
        }
      : {
          Values: bindingsHtml(question.after),
          Storage: storageHtml(question),
          Marks: '1 for the values or where they come from, and 1 for a sound reason, which you must judge.',
        };
  const replay = command ? `event #${question.event} in ${code(`${command} --full`)}` : '';
  const methods = question.functions.map((it) => it.replace(/.*\./, '')).join(', ');
  return `<div class="answer">${rowsHtml({ ...rows, Code: code(shorten(methods, COLUMNS)), Replay: replay })}</div>`;
}

function violationHtml({ counterexample, otherRules }: MutationQuestion, command: string | undefined): string {
  const rows = {
    Rule: safe(counterexample.rule ?? ''),
    Violation: safe(shorten(counterexample.because, 400)),
    'Also breaks': otherRules
      .slice(0, 3)
      .map((it) => `<div>${safe(shorten(it, 220))}</div>`)
      .join(''),
    Marks: '1 for a rule, and 1 for a run that violates it. Other rules and other runs may be right too.',
    Replay: command ? `the changed program in ${code(command)}` : '',
  };
  const { drawing, pictures, ...run } = counterexample;
  return `<div class="answer">${rowsHtml(rows)}</div>${counterexampleFigures(run, DIAGRAM_WIDTH)}`;
}
