/** Brings the lesson's HTML to life: ticks for its steps and parts, and buttons for its commands. */
import { stepInHeading } from '../../grading/course/lesson-steps.ts';
import { commandIn, type LessonCommand } from './commands.ts';
import type { LessonProgress } from './progress.ts';

export class Lesson {
  /** The id of a step or a part → its tick. */
  private readonly ticks = new Map<string, HTMLElement>();

  constructor(article: HTMLElement, lab: string, run: (command: LessonCommand) => void) {
    for (const bold of article.querySelectorAll('strong')) this.addTick(stepInHeading(bold.textContent), bold);
    for (const heading of article.querySelectorAll('h2'))
      this.addTick(/^Part ([A-Z])\b/.exec(heading.textContent)?.[1], heading);
    for (const code of article.querySelectorAll('code')) addButtons(code, lab, run);
    // Leaving the page would end a grading, and forget its report.
    for (const link of article.querySelectorAll<HTMLAnchorElement>('a:not([href^="#"])')) link.target = '_blank';
  }

  get steps(): string[] {
    return [...this.ticks.keys()].filter((id) => id.length > 1);
  }

  show({ done, next }: LessonProgress): void {
    for (const [id, tick] of this.ticks) {
      const state = done.includes(id) ? 'done' : id === next ? 'next' : 'to do';
      tick.dataset.state = state;
      tick.ariaLabel = `${state}:`;
    }
  }

  private addTick(id: string | undefined, heading: HTMLElement): void {
    if (id === undefined || this.ticks.has(id)) return;
    const tick = Object.assign(document.createElement('span'), { className: 'step-tick', role: 'img' });
    heading.prepend(tick);
    this.ticks.set(id, tick);
  }
}

function addButtons(code: HTMLElement, lab: string, run: (command: LessonCommand) => void): void {
  const isBlock = code.parentElement?.tagName === 'PRE';
  const lines = (isBlock ? code.textContent : code.textContent.replace(/\s+/g, ' ')).split(/(?<=\n)/);
  if (!lines.some((line) => commandIn(line, lab))) return;
  code.replaceChildren(
    ...lines.flatMap((line) => {
      const command = commandIn(line, lab);
      if (command === undefined) return line;
      const [typed = ''] = line.split(/ {2}|\n/);
      const button = Object.assign(document.createElement('button'), { type: 'button', textContent: typed });
      button.title = 'Do this here';
      button.addEventListener('click', () => run(command));
      return [button, line.slice(typed.length)];
    }),
  );
}
