/** Performs the side effects of `watch`: writing the logbook, resetting files, and opening an editor or a browser. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { basename, join } from 'node:path';
import type { SideEffect } from '../student/watch/events.ts';
import { fragmentText } from '../web/lab/local-data.ts';
import type { ServeOptions, Serving } from '../web/lab/serve.ts';
import { resetFiles } from './commands/reset.ts';
import type { Context } from './context.ts';
import { writeLogbook } from './logbook-file.ts';
import type { Screen } from './terminal.ts';

type Page = Extract<SideEffect, { kind: 'page' }>;

/** Serves each lab's page from the first time that it is opened until `watch` ends. */
export class LabPages {
  private readonly context: Context;
  private readonly grade: ServeOptions['grade'];
  private readonly served = new Map<string, Promise<Serving>>();

  constructor(context: Context, grade: ServeOptions['grade']) {
    this.context = context;
    this.grade = grade;
  }

  /** Resolves to a message for the student. */
  async open({ kind, lab, ...fragment }: Page): Promise<string> {
    const serving = this.served.get(lab.id) ?? this.serve(lab);
    this.served.set(lab.id, serving);
    const start = fragmentText(fragment);
    const address = `${(await serving).address}${start && `#${start}`}`;
    void this.context.openInBrowser(address);
    return `Opening the lab's page. If no browser appears, go to ${address}`;
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.served.values()].map(async (serving) => (await serving).close()));
  }

  private async serve(manifest: Page['lab']): Promise<Serving> {
    try {
      const { loadLabForPage, serveLabPage } = await import('./lab-pages.ts');
      const served = { lab: await loadLabForPage(manifest), grade: this.grade, port: 0 };
      return await serveLabPage(served, { kind: 'handed-in' }, this.context);
    } catch (error) {
      this.served.delete(manifest.id); // so that the next key press tries again
      throw error;
    }
  }
}

/** Resolves to a message for the student, if there is one. */
export async function runSideEffect(
  sideEffect: Exclude<SideEffect, Page>,
  root: string,
  { env }: Context,
  screen?: Screen,
): Promise<string | undefined> {
  switch (sideEffect.kind) {
    case 'log':
      return writeLogbook(root, sideEffect.entries);
    case 'reset':
      return resetFiles(root, sideEffect.lab, sideEffect.files);
    case 'edit': {
      const file = `labs/${sideEffect.lab.id}/${sideEffect.file}`;
      const [editor, ...args] = await editorCommand(join(root, file), sideEffect.line, env);
      const advice = `set VISUAL or EDITOR to your editor, or open ${file}:${sideEffect.line}.`;
      if (editor === undefined) return `No editor was found: ${advice}`;
      return screen
        ?.lend(() => run(editor, args))
        .then(
          () => undefined,
          () => `${editor} could not be started: ${advice}`,
        );
    }
    default:
      return sideEffect satisfies never;
  }
}

/** The editor that the student has configured, or else one that is running. Empty if there is none. */
async function editorCommand(file: string, line: number, env: Context['env']): Promise<string[]> {
  const { default: guess } = await import('launch-editor/guess.js');
  const { default: argumentsFor } = await import('launch-editor/get-args.js');
  const [editor, ...args] = guess(env.VISUAL || env.EDITOR);
  if (!editor) return [];
  // launch-editor does not know how to pass a line number to these editors.
  const takesPlusLine = /^(vi|nvim|nano|pico|micro|hx|kak|mg|ne)$/.test(basename(editor));
  const place = takesPlusLine ? [`+${line}`, file] : argumentsFor(editor, file, line, 1).map(String);
  // Git needs a GUI editor to wait, but here waiting would hide `watch` while the student works.
  return [editor, ...args.filter((flag) => flag !== '--wait' && flag !== '-w'), ...place];
}

/** A terminal editor occupies the terminal until it exits. Most GUI editors return immediately. */
async function run(editor: string, args: readonly string[]): Promise<void> {
  // On Windows, editors are started by scripts, which only the shell can run.
  const shell = process.platform === 'win32';
  const word = (text: string) => (shell ? `"${text}"` : text);
  await once(spawn(word(editor), args.map(word), { stdio: 'inherit', shell }), 'exit');
}
