/** Brings a lesson's HTML to life: buttons for its commands, working links, and figures that stay legible. */
import { guard } from 'lit-html/directives/guard.js';
import type { Reader } from '../../grading/course/lesson.ts';
import { commandIn, commandLabel, type LessonCommand } from './commands.ts';
import type { LabPageData } from './page-data.ts';

/** A figure scrolls sideways rather than shrink below this share of its size. Its smallest text has about 11 px. */
const SCALE_MIN = 0.85;

export class LessonText {
  private readonly data: LabPageData;
  private readonly reader: Reader;
  private readonly run: (command: LessonCommand) => void;

  constructor(data: LabPageData, reader: Reader, run: LessonText['run']) {
    this.data = data;
    this.reader = reader;
    this.run = run;
  }

  /** A value for a template. `html` must come from the site's build, because it is not sanitised. */
  of(html: string): unknown {
    return guard([html], () => this.proseElement(html));
  }

  private proseElement(html: string): HTMLElement {
    // Nothing in a parsed document is fetched, so its URLs can be corrected first.
    const content = new DOMParser().parseFromString(`<!doctype html><body>${html}`, 'text/html').body;
    const base = new URL(`${this.data.site}labs/`, location.href);
    for (const link of content.querySelectorAll<HTMLAnchorElement>('a[href]:not([href^="#"])')) {
      link.href = new URL(link.getAttribute('href') ?? '', base).href;
      link.target = '_blank'; // leaving the page would end a grading
    }
    for (const image of content.querySelectorAll('img')) {
      image.src = new URL(image.getAttribute('src') ?? '', base).href;
      keepLegible(image);
    }
    for (const code of content.querySelectorAll('code')) this.addButtons(code);
    const element = Object.assign(document.createElement('div'), { className: 'prose' });
    element.append(...content.childNodes);
    return element;
  }

  /** A reader who has a terminal sees the command itself, and can click it. */
  private addButtons(code: HTMLElement): void {
    const block = code.closest('pre');
    const lines = (block ? code.textContent : code.textContent.replace(/\s+/g, ' ')).split(/(?<=\n)/);
    const commands = lines.map((line) => commandIn(line, this.data.manifest.id));
    const first = commands.find((it) => it !== undefined);
    if (first === undefined) return;
    if (this.reader === 'page' && lines.length === 1) {
      const button = this.buttonFor(first, commandLabel(first, this.data.menu));
      button.className = 'command-button';
      (block ?? code).replaceWith(button);
      return;
    }
    code.replaceChildren(
      ...lines.flatMap((line, place) => {
        const command = commands[place];
        if (command === undefined) return line;
        const [typed = ''] = line.split(/ {2}|\n/);
        return [Object.assign(this.buttonFor(command, typed), { title: 'Do this here' }), line.slice(typed.length)];
      }),
    );
  }

  private buttonFor(command: LessonCommand, textContent: string): HTMLButtonElement {
    const button = Object.assign(document.createElement('button'), { type: 'button', textContent });
    button.addEventListener('click', () => this.run(command));
    return button;
  }
}

function keepLegible(image: HTMLImageElement): void {
  const scroller = Object.assign(document.createElement('span'), { className: 'wide', tabIndex: 0 });
  image.replaceWith(scroller);
  scroller.append(image);
  image.addEventListener('load', () => image.style.setProperty('min-width', `${SCALE_MIN * image.naturalWidth}px`));
}
