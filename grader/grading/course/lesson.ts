/**
 * Reads a lab's lesson, its README.md, which is the one source for the page, the terminal and a reader of the Markdown.
 * `docs/lab-reference.md` describes the format. Every text here is Markdown.
 */

/** `page`: has only the published site. `terminal`: has a copy of the course, and so can run commands. */
export type Reader = 'page' | 'terminal';

/** A hint, or a common mistake. The checks of its step refer to it by its title. */
export interface StepHint {
  readonly title: string;
  readonly text: string;
}

export interface StepText {
  readonly id: string;
  readonly title: string;
  /** Without the three lists that follow. */
  readonly text: string;
  /** The names of the messages, types and methods that the step needs. */
  readonly uses: readonly string[];
  readonly mistakes: readonly StepHint[];
  /** From the gentlest to the most explicit. */
  readonly hints: readonly StepHint[];
}

export interface PartText {
  readonly id: string;
  readonly title: string;
  /** Everything in the part that does not belong to a step. */
  readonly introduction: string;
}

export interface Lesson {
  /** Everything before the first part, including the title. */
  readonly introduction: string;
  readonly parts: readonly PartText[];
  readonly steps: readonly StepText[];
  /** The later sections that are not parts, with their headings. */
  readonly ending: string;
}

/** A marker on a line of its own takes that line with it, so that it does not split a paragraph or a list. */
const passages: Record<Reader, RegExp> = {
  terminal:
    /^<!-- terminal -->\n((?:(?!<!-- \/terminal).)*\n)<!-- \/terminal -->\n|<!-- terminal -->(.*?)<!-- \/terminal -->/gms,
  page: /^<!-- page:\s((?:(?!-->).)*?)\s?-->(\n)|<!-- page:\s(.*?)\s?-->/gms,
};

/** The lesson without the passages for the other reader, and without the markers. */
export function lessonFor(markdown: string, reader: Reader): string {
  return markdown
    .replaceAll('\r\n', '\n')
    .replace(passages.terminal, reader === 'terminal' ? '$1$2' : '')
    .replace(passages.page, reader === 'page' ? '$1$2$3' : '');
}

/** The group matches a code block or a code span, in which `<!--` is only text. */
const codeOrComment = /(^ *```[^`\n]*\n.*?^ *```|`[^`\n]+`)|^<!--(?:(?!-->).)*-->\n|<!--.*?-->/gms;

/** Accepts any string. A lesson without parts is all introduction. Whatever is commented out is left out. */
export function parseLesson(markdown: string, reader: Reader): Lesson {
  const parts: PartText[] = [];
  const steps: StepText[] = [];
  let introduction = '';
  let ending = '';
  // A comment must go before the text is split, because a piece of it would look like ordinary text.
  const visible = lessonFor(markdown, reader).replace(codeOrComment, '$1');
  for (const section of splitAt('## ', visible)) {
    const [, id, title = '', body = ''] = /^## Part ([A-Z])\b[ ★·:]*([^\n]*)(.*)/s.exec(section) ?? [];
    if (id !== undefined) {
      const pieces = splitAt('### ', body);
      const others = pieces.filter((piece) => !stepHeading.test(piece));
      parts.push({ id, title, introduction: others.join('').trim() });
      steps.push(...pieces.filter((piece) => stepHeading.test(piece)).map(parseStep));
    } else if (parts.length === 0) introduction += section;
    else ending += section;
  }
  return { introduction: introduction.trim(), parts, steps, ending: ending.trim() };
}

/** Splits before each line that starts with `marker`, except in a code block. */
function splitAt(marker: string, markdown: string): string[] {
  const pieces = [''];
  let isInCode = false;
  for (const line of markdown.split(/(?<=\n)/)) {
    if (line.trimStart().startsWith('```')) isInCode = !isInCode;
    if (!isInCode && line.startsWith(marker)) pieces.push(line);
    else pieces[pieces.length - 1] += line;
  }
  return pieces;
}

const stepHeading = /^### ([A-Z]\d) · (.+)/;
const hintBlock = /^<details>\s*<summary>Hint: (.+?)<\/summary>(.*?)<\/details>\n*/gms;
const usesParagraph = /^\*\*Uses:\*\*(?:.+\n?)+\n*/m;
const mistakeList = /^\*\*Common mistakes?\*\*\n+((?:[- ] .*\n*)+)/m;

function parseStep(section: string): StepText {
  const [, id = '', title = ''] = stepHeading.exec(section) ?? [];
  const body = section.replace(stepHeading, '').replace(hintBlock, '');
  const uses = usesParagraph.exec(body)?.[0] ?? '';
  return {
    id,
    title,
    text: body.replace(usesParagraph, '').replace(mistakeList, '').trim(),
    uses: [...uses.matchAll(/`([^`]+)`/g)].map(([, name = '']) => name),
    mistakes: splitAt('- ', mistakeList.exec(body)?.[1] ?? '')
      .slice(1)
      .map(parseMistake),
    hints: [...section.matchAll(hintBlock)].map(([, title = '', text = '']) => ({ title, text: text.trim() })),
  };
}

/** `item`: "- **Title.** Text". The title is empty if it is missing. */
function parseMistake(item: string): StepHint {
  const [, title = '', text = ''] = /^- (?:\*\*(.+?)\.?\*\*)?(.*)/s.exec(item.replace(/^ {2}/gm, '')) ?? [];
  return { title: title.replaceAll('\n', ' '), text: text.trim() };
}

/** The hints of a step in the order in which to offer them. The hint or mistake with the title `about` comes first. */
export function hintsOfStep<T extends { readonly title: string }>(
  { mistakes, hints }: { readonly mistakes: readonly T[]; readonly hints: readonly T[] },
  about?: string,
): T[] {
  const first = [...mistakes, ...hints].filter(({ title }) => title === about);
  return [...first, ...hints.filter(({ title }) => title !== about)];
}
