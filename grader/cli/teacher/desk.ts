/** `lockstep desk [folders...]`: serves a page over the course's results, until Ctrl-C. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../grading/course/errors.ts';
import { kitRoot } from '../../grading/loader/root.ts';
import { shownFrom } from '../../student/hand-in/files.ts';
import { serveDesk } from '../../teacher/desk/serve.ts';
import { courseTitle } from '../../teacher/site/course-title.ts';
import { quoted } from '../../views/reports/commands.ts';
import type { JobResult } from '../../web/desk/api.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { paragraph } from '../say.ts';
import { renderedFiles } from './rendered-notes.ts';
import { termSourceOf } from './term-source.ts';

export interface DeskArguments {
  readonly folders: readonly string[];
  readonly port?: number;
  readonly open: boolean;
}

export async function desk(args: DeskArguments, context: Context): Promise<ExitCode> {
  const { terminal, cwd, signal } = context;
  const { root } = await context.course();
  const source = () => termSourceOf(args.folders, root, cwd, 'npx lockstep desk ../lab1-results');
  const missing = source().folders.find((it) => !existsSync(it));
  if (missing !== undefined)
    throw new UsageError(
      `There are no results in ${shownFrom(cwd, missing)}. Check the path, or grade a lab first: ` +
        'npx lockstep class LAB SUBMISSIONS',
    );
  const server = await serveDesk({
    root,
    source,
    title: ({ course }) => courseTitle(root, course) ?? 'Lockstep',
    port: args.port ?? 0,
    siteFile: renderedFiles(root),
    runCommand: (words) => runCommand(words, context),
  });
  terminal.out(`The desk is at ${server.address}\n`);
  terminal.out(
    paragraph(
      terminal,
      'Keep this address to yourself: anyone on this machine who has it can change grades. Press Ctrl-C to stop.',
    ),
  );
  if (args.open) await context.openInBrowser(server.address);
  if (!signal.aborted) await once(signal, 'abort');
  await server.close();
  return exit.ok;
}

/** In a process of its own, so that it sees the lab as it is now, and the desk stays responsive while it grades. */
async function runCommand(words: readonly string[], { cwd, env, signal }: Context): Promise<JobResult> {
  const child = spawn(process.execPath, [join(kitRoot, 'grader/cli/bin.mjs'), ...words], {
    cwd,
    env: { ...env, NO_COLOR: '1', FORCE_COLOR: undefined },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const stop = () => child.kill();
  signal.addEventListener('abort', stop);
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text) => {
      output += text;
    });
  const [code] = await once(child, 'close').finally(() => signal.removeEventListener('abort', stop));
  const typed = words.map((it) => (/^--[a-z][a-z-]*$/.test(it) ? it : quoted(it)));
  return { command: `npx lockstep ${typed.join(' ')}`, output: output.trim(), isOk: code === exit.ok };
}
