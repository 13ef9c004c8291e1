/** For the tests of printing. */
import type { Program } from '../../grading/loader/program.ts';

/** Adds a statement to the start of every handler in the hand-in files, without moving any line. */
export function inEveryHandler(program: Program, statement: string): Program {
  const handler = /^ {2}override on(Start|Request|Message|Timer)\([^)]*\)(: void)? \{/gm;
  const edited = (name: string, text: string) =>
    program.given?.includes(name) ? text : text.replace(handler, (start) => `${start} ${statement};`);
  return { ...program, files: new Map([...program.files].map(([name, text]) => [name, edited(name, text)])) };
}

/** The ways in which students print everything. `JSON.stringify(this)` throws if a helper refers to its node. */
export const WHOLE_STATE = 'console.log(this.now(), this, { ...this }, JSON.stringify(this.status))';
