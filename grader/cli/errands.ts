/** What `watch` asks of the machine: to write the logbook, to reset files, to open an editor or a browser. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename, join } from 'node:path';
import { save } from '../course/save.ts';
import { renderRunPage } from '../reports/index.ts';
import type { Errand } from '../watch/index.ts';
import { resetFiles } from './commands/reset.ts';
import type { Context } from './context.ts';
import { log } from './logbook-file.ts';
import type { Screen } from './terminal.ts';

/** Resolves to what the student should be told, if anything. */
export async function runErrand(
  errand: Errand,
  root: string,
  { cwd, env, openInBrowser }: Context,
  screen?: Screen,
): Promise<string | undefined> {
  switch (errand.kind) {
    case 'log':
      return log(root, errand.entries);
    case 'reset':
      return resetFiles(root, errand.lab, errand.files);
    case 'edit': {
      const file = `labs/${errand.lab.id}/${errand.file}`;
      const [editor, ...args] = await editorCommand(join(root, file), errand.line, env);
      const advice = `name yours in the variable VISUAL or EDITOR. The place is ${file}:${errand.line}.`;
      if (editor === undefined) return `No editor was found: ${advice}`;
      return screen
        ?.lend(() => run(editor, args))
        .then(
          () => undefined,
          () => `${editor} could not be started: ${advice}`,
        );
    }
    case 'page': {
      const file = join(cwd, '.lockstep', errand.name);
      const saved = save(file, await renderRunPage(errand.report, errand.test), { makeFolder: true });
      if (saved.kind === 'refused') return `.lockstep/${errand.name} cannot be written: ${saved.why}.`;
      void openInBrowser(file);
      return `The whole run is in .lockstep/${errand.name}, for your browser.`;
    }
    default:
      return errand satisfies never;
  }
}

/** The editor that the student has named, or else one that is running. Empty if there is none. */
async function editorCommand(file: string, line: number, env: Context['env']): Promise<string[]> {
  const { default: guess } = await import('launch-editor/guess.js');
  const { default: argumentsFor } = await import('launch-editor/get-args.js');
  const [editor, ...args] = guess(env.VISUAL || env.EDITOR);
  if (!editor) return [];
  // launch-editor does not know how these are told a line.
  const isPlain = /^(vi|nvim|nano|pico|micro|hx|kak|mg|ne)$/.test(basename(editor));
  const place = isPlain ? [`+${line}`, file] : argumentsFor(editor, file, line, 1).map(String);
  // Git wants an editor with a window to wait; here it would hide the watch while the student works.
  return [editor, ...args.filter((flag) => flag !== '--wait' && flag !== '-w'), ...place];
}

/** An editor in the terminal keeps it until it ends; most of those with a window return at once. */
async function run(editor: string, args: readonly string[]): Promise<void> {
  // On Windows, editors are started by scripts, which only the shell can run.
  const shell = process.platform === 'win32';
  const word = (text: string) => (shell ? `"${text}"` : text);
  await once(spawn(word(editor), args.map(word), { stdio: 'inherit', shell }), 'exit');
}
