/** Renders the directives of a slides.md. They take figures and boxes from the notes, so the two cannot disagree. */
import type { Token, Tokens } from 'marked';
import { didYouMean } from '../../engine/base/nearest.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import type { RenderedNotes, Rendering } from './rendering.ts';
import { type Narration, unfoldingFigure } from './slide-figures.ts';
import { type Directive, tokensIn } from './syntax.ts';

/** The `:::` directives that only slides have, or that mean something else there. */
export const slideContainers = (notes: RenderedNotes) => ({
  figure: (token: Directive, context: Rendering) => figure(token, context, notes),
  reveal: ({ tokens }: Directive, context: Rendering) => `<div class="fragment">${context.blocks(tokens)}</div>`,
  notes: ({ tokens }: Directive, context: Rendering) => context.blocks(tokens),
});

/** `::include theorem One value`, or `::include algorithm Paxos #2` for the second code block of that box. */
export function include(token: Directive, context: Rendering, notes: RenderedNotes): string {
  const [, key = '', part] = /^(.*?)(?: +#(\d+))?$/.exec(token.argument) ?? [];
  const box = notes.boxes.get(key);
  if (box === undefined)
    return context.refuse(
      token,
      `${notes.file} shows no "${key}".${didYouMean(key, notes.boxes.keys())} ` +
        'Write ::include, then algorithm, definition, theorem or exercise, and its title.',
    );
  const blocks = box.html.match(/<pre[\s\S]*?<\/pre>/g) ?? [];
  const content = part === undefined ? box.html : blocks[Number(part) - 1];
  if (content === undefined)
    return context.refuse(token, `The ${key} has no code block #${part}: it has ${blocks.length}.`);
  const title = part === undefined || blocks.length === 1 ? box.title : `${box.title} (${part}/${blocks.length})`;
  // An answer would crowd out its question. The title links to the notes, which have it.
  const withoutAnswer = box.kind === 'exercise' ? content.replace(/<details>[\s\S]*<\/details>/, '') : content;
  return `<div class="box ${box.kind}"><p><b><a href="#${box.id}">${title}</a></b></p>${withoutAnswer}</div>`;
}

const withoutSpace = (tokens: readonly Token[]) => tokens.filter(({ type }) => type !== 'space');

function figure(token: Directive, context: Rendering, notes: RenderedNotes): string {
  const name = token.argument;
  const published = notes.published.get(name);
  const hasFailed = context.figures.problem !== undefined || typeof context.figures.simulated.get(name) === 'string';
  if (hasFailed && notes.numbered.has(`figure ${name}`)) return ''; // already reported for the notes
  if (published === undefined)
    return context.refuse(token, `${notes.file} shows no figure "${name}".${didYouMean(name, notes.published.keys())}`);
  const [setUp, list, ...others] = withoutSpace(token.tokens);
  const items: Tokens.ListItem[] = list?.type === 'list' ? list.items : [];
  if (setUp?.type !== 'paragraph' || items.length !== published.marks.length || others.length > 0)
    return context.refuse(
      token,
      'On a slide, a figure has a paragraph that sets it up, and then a list with one item for each mark. ' +
        `${name} has ${published.marks.length} in \`marks\`.`,
    );
  const marks = items.map((item, index): Narration['marks'][number] => {
    const html = context.inline(item.text, context.lineOf(item));
    const [asked = '', question] = /^<strong>((?:(?!<\/strong>)[\s\S])*[?？])<\/strong>/.exec(html) ?? [];
    const sign = escaped(published.marks[index]?.sign ?? '');
    return { question, text: `<b>${sign}</b> ${html.slice(asked.length).trim()}` };
  });
  return unfoldingFigure(published, { setUp: context.inline(setUp.text, context.lineOf(setUp)), marks }, context.words);
}

const isNamed = (token: Token, name: string): boolean => token.type === 'directive' && token.name === name;
const isComment = (token: Token): boolean => token.type === 'html' && /^\s*<!--[\s\S]*-->\s*$/.test(token.raw);

/** Reports what could not be shown as it is written. `tokens`: the top level of a slides.md. */
export function checkDeck(tokens: readonly Token[], context: Rendering): void {
  const slides: { heading: Token; content: Token[] }[] = [];
  for (const token of withoutSpace(tokens)) {
    if (token.type === 'footnotes' || isComment(token)) continue;
    if (token.type === 'heading' && token.depth === 2) slides.push({ heading: token, content: [] });
    else if (slides.length === 0)
      context.refuse(token, 'This is not on any slide. Start each slide with "## " and a title.');
    else if (!isNamed(token, 'notes')) slides.at(-1)?.content.push(token);
    for (const nested of tokensIn(token).slice(1)) {
      if (isNamed(nested, 'notes') || isNamed(nested, 'figure'))
        context.refuse(nested, 'Speaker notes and figures cannot be inside another block. Close that one first.');
      if (nested.type === 'footnoteRef') context.refuse(nested, 'Slides have no footnotes. Put this in the :::notes.');
    }
  }
  for (const { heading, content } of slides) {
    if (content.length === 0) context.refuse(heading, 'This slide has a title, but nothing to show.');
    if (content.length > 1 && content.some((token) => isNamed(token, 'figure')))
      context.refuse(heading, 'A figure fills its slide. Move the rest to a slide of its own, or into the :::notes.');
  }
}
