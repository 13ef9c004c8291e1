/**
 * Lays out a figure on a slide, where it unfolds one event (or panel) at a time above a short text. The slide has only
 * the texts and the list of frames. `slide-figures.browser.ts` draws the run.
 */
import { escaped } from '../../views/picture/svg-text.ts';
import { type PublishedFigure, stripTags } from './rendering.ts';
import type { Words } from './words.ts';

/** What a slide says about a run. Every string is inline HTML. */
export interface Narration {
  /** Shown before the first event. */
  readonly setUp: string;
  /** One for each mark. The question is shown just before the mark's event, and the text with it. */
  readonly marks: readonly { readonly question: string | undefined; readonly text: string }[];
}

/** What is on the screen after one key press. */
interface Frame {
  /** How many rows or panels have appeared. */
  readonly shown: number;
  /** A paragraph of HTML. */
  readonly text: string;
}

function framesOf(figure: PublishedFigure, narration: Narration): Frame[] {
  let text = `<p>${narration.setUp}</p>`;
  // A diagram starts with its lifelines. Panels have nothing to start with but the first of them.
  const startsWithPanel = figure.kind === 'panels' && narration.marks[0]?.question === undefined;
  const frames = [{ shown: startsWithPanel ? 1 : 0, text }];
  for (let place = 0; place < figure.length; place++) {
    const told = narration.marks[figure.marks.findIndex((mark) => mark.place === place)];
    if (told?.question !== undefined) frames.push({ shown: place, text: `<p class="question">${told.question}</p>` });
    if (told !== undefined) text = `<p>${told.text}</p>`;
    frames.push({ shown: place + 1, text });
  }
  return frames;
}

export const incorrectLabel = (words: Words): string => `<strong class="incorrect">${words.incorrect}</strong> `;

/** Each frame but the first is a fragment of reveal.js, so keys, clickers and the speaker view step through them. */
export function unfoldingFigure(figure: PublishedFigure, narration: Narration, words: Words): string {
  const frames = framesOf(figure, narration);
  const texts = [...new Set(frames.map(({ text }) => text))];
  const markers = frames.map(
    ({ shown, text }, index) =>
      `<i${index === 0 ? '' : ' class="fragment"'} data-shown="${shown}" data-text="${texts.indexOf(text)}"></i>`,
  );
  const label = `${figure.isIncorrect ? incorrectLabel(words) : ''}<a href="#${figure.id}">${figure.label}</a>`;
  return `<figure class="unfolding" data-${figure.kind}="${figure.data}">${markers.join('')}
<div class="drawing" role="img" aria-label="${escaped(figure.alt)}"></div>
<figcaption><div class="narration fitted" aria-live="polite">${texts.join('')}</div>
<div class="labels">${label}</div></figcaption></figure>`;
}

/** For a chapter without slides.md: each mark gets the sentence of the caption that mentions it. */
export function narrationFromCaption({ caption, marks }: PublishedFigure, words: Words): Narration {
  const sentences = stripTags(caption).split(/(?<=[.?!] |[。？！])/);
  const texts = marks.map(({ sign }) => sentences.find((sentence) => sentence.includes(escaped(sign))) ?? '');
  return {
    setUp: sentences.slice(0, sentences.indexOf(texts[0] ?? '')).join('') || words.runStarts,
    marks: texts.map((text, index) => {
      // Nobody can guess the first event, and if two marks share a sentence, the audience has read the answer.
      const isWorthAsking = marks[index]?.place !== 0 && text !== texts[index - 1];
      return { question: isWorthAsking ? words.whatNext : undefined, text };
    }),
  };
}
