/** The message for a finished part or lab: what the program can do now, and what comes next. */
import type { Manifest } from '../../grading/course/manifest.ts';
import { playCommand, shortLab } from './commands.ts';
import { hang } from './layout.ts';
import { type Style, sanitised } from './style.ts';

export interface Milestone {
  readonly lab: Manifest;
  /** `fresh` lists the parts that were just finished, and `done` all finished parts. */
  readonly fresh: readonly string[];
  readonly done: readonly string[];
  readonly nextLab: Manifest | undefined;
}

/** Ignores bonus parts. */
export const isLabDone = (lab: Manifest, done: readonly string[]): boolean =>
  lab.parts.every(({ id, bonus }) => bonus === true || done.includes(id));

const sentence = (title: string): string => (/[.?!]$/.test(title) ? title : `${title}.`);

/** What the reader must do to start the lab with this number, and to open the playground, if it is offered. */
interface HowTo {
  readonly start: (lab: string) => string;
  readonly play: string | undefined;
}

export function milestoneLines({ lab, fresh, done, nextLab }: Milestone, style: Style, howTo: HowTo): string[] {
  const { ink, width, unicode } = style;
  const say = (lead: string, text: string) => hang(lead, sanitised(text, unicode), width);
  const mark = `${style.mark('passed')} `;
  const parts = lab.parts.filter(({ id }) => fresh.includes(id));
  if (parts.length === 0) return [];
  const lines = parts.flatMap(({ id, achievement = '' }) =>
    say(mark, `Part ${id} is done. ${achievement}`).map(ink.green),
  );
  const left = lab.parts.filter(({ id }) => !done.includes(id));
  const next = left.find(({ bonus }) => !bonus);
  if (next !== undefined) {
    const play = howTo.play ? say('  ', `See it work: ${howTo.play}`) : [];
    return [...lines, ...play, ...say('  ', `Next: part ${next.id}, ${sentence(next.title)}`)];
  }
  const finale = say('  ', `Watch it run under faults: ${playCommand(lab.id)} --faults`);
  const stars = unicode ? '★ ★ ★' : '* * *';
  const bonus =
    left[0] === undefined ? [] : say('  ', `For bonus points: part ${left[0].id}, ${sentence(left[0].title)}`);
  const number = shortLab(nextLab?.id ?? '');
  const then = nextLab
    ? `Next: lab ${number}, ${nextLab.title} (${howTo.start(number)}).`
    : 'This copy has no later lab. Your teacher may release more.';
  const whole = say(`${stars} `, `Lab ${shortLab(lab.id)} is complete. Well done!`).map((line) =>
    ink.bold(ink.green(line)),
  );
  const handIn = say('  ', `Remember to hand in your files from labs/${lab.id}/.`);
  return [...lines, ...whole, ...handIn, ...finale, ...bonus, ...say('  ', then)];
}
