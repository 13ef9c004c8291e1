import { join } from 'node:path';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';

export async function openLectures({ terminal, course, openInBrowser }: Context): Promise<ExitCode> {
  terminal.out('Opening lectures/index.html. If no browser appears, open that file yourself.\n');
  await openInBrowser(join((await course()).root, 'lectures/index.html'));
  return exit.ok;
}
