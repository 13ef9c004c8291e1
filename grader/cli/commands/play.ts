/** `lockstep play <lab>`: opens the lab's page at its playground, where the user steers a run by hand. */
import { once } from 'node:events';
import { resolve } from 'node:path';
import { didYouMean } from '../../engine/base/nearest.ts';
import { UsageError } from '../../grading/course/errors.ts';
import { type Manifest, referenceName } from '../../grading/course/manifest.ts';
import { isPlayTest } from '../../grading/course/playground.ts';
import type { CachedResults, GradeRequest } from '../../grading/judge/api.ts';
import type { ProgramSource } from '../../grading/loader/read-program.ts';
import { save } from '../../grading/loader/save.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { fragmentText } from '../../web/lab/local-data.ts';
import { challengePath } from '../../web/playground/challenge/markup.ts';
import { challengePage, serveChallengePages } from '../../web/playground/challenge/page.ts';
import type { PlayedRun } from '../../web/playground/frame.ts';
import { runIn } from '../../web/playground/inputs.ts';
import { type LoadedLab, loadLab } from '../../web/playground/load-lab.ts';
import { pageProgram, standalonePage } from '../../web/playground/page.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { loadLabForPage, serveLabPage } from '../lab-pages.ts';
import { labOrCurrent } from '../logbook-file.ts';
import { labOfTranscript, readTranscript, sourceFromLabel } from '../transcript-file.ts';

export interface PlayArguments {
  readonly part?: string | undefined;
  readonly challenge?: string | undefined;
  readonly faults?: boolean | undefined;
  /** A lab, or a .lockstep file. */
  readonly what: string | undefined;
  /** Default: the file's program, or the student's. */
  readonly source: ProgramSource | undefined;
  readonly port?: number | undefined;
  readonly out?: string | undefined;
  readonly open: boolean;
}

const handedIn: ProgramSource = { kind: 'handed-in' };

export async function play(args: PlayArguments, context: Context): Promise<ExitCode> {
  const { terminal } = context;
  const course = await context.course();
  const { what = '' } = args;
  const transcript = /\.lockstep($|[/\\])/i.test(what) ? readTranscript(what, context.cwd) : undefined;
  const manifest = transcript
    ? labOfTranscript(transcript, what, await course.labs())
    : await labOrCurrent(course, args.what);
  if (args.challenge !== undefined) return playChallenge(manifest, args.challenge, args, context);
  const canRead = async (source: ProgramSource) => {
    try {
      return (await course.program(manifest, source)).files.size > 0;
    } catch {
      return false;
    }
  };
  const saved = transcript && runIn(transcript);
  const lab = await load(manifest, saved, args.out === undefined);
  let source = args.source ?? (transcript ? sourceFromLabel(transcript.program) : handedIn);
  // A teacher's run names a program that students do not have.
  if (args.source === undefined && source.kind !== 'handed-in' && !(await canRead(source))) {
    say(context, `The run was saved with a program that is not here (${transcript?.program}), so yours runs instead.`);
    source = handedIn;
  }
  const start = fragmentOf(lab, args);
  if (args.out !== undefined) {
    const read = await course.program(manifest, source);
    const program = await pageProgram(lab, read);
    const page = await standalonePage(lab, { program, saved, start });
    writePage(args.out, page, context);
    const isOwn = program.folder.startsWith('solutions/') || read.standIns !== undefined;
    const references = isOwn ? [] : (manifest.reference ?? []).map(referenceName);
    const secrets = [
      `the code in ${program.folder}`,
      ...(lab.entries.some(({ file }) => references.includes(file)) ? ['part of the solution'] : []),
      ...(saved && !isPlayTest(saved.test) ? ['the hidden tests'] : []),
    ];
    const contents = new Intl.ListFormat('en-GB').format(secrets);
    say(
      context,
      `The playground is in ${args.out}. It works offline. It contains ${contents}, so be careful where you put it.`,
    );
    return exit.ok;
  }
  const judge = await context.openJudge({ warm: true });
  const cached: CachedResults = new Map();
  const grade = (request: GradeRequest) => judge.grade({ ...request, cached });
  const serving = await serveLabPage({ lab, grade, run: saved, port: args.port ?? 0 }, source, context);
  const address = `${serving.address}${start && `#${start}`}`;
  terminal.out(`The page for lab ${shortLab(manifest.id)} is at ${address}\n`);
  say(
    context,
    'When you save a file, the page grades it, and replays the run with your new code. Press Ctrl-C to stop.',
  );
  await showUntilStopped(address, args, context);
  await serving.close();
  await judge.close();
  return exit.ok;
}

/** A challenge has a page of its own, which neither reads nor grades the student's program. */
async function playChallenge(manifest: Manifest, id: string, args: PlayArguments, context: Context): Promise<ExitCode> {
  const lab = await loadLab(manifest);
  const { challenges } = lab.playground.menu;
  const challenge = challenges.find((it) => it.id === id);
  if (challenge === undefined) {
    const ids = challenges.map((it) => it.id);
    const problem = `Lab ${shortLab(manifest.id)} has no challenge "${id}".${didYouMean(id, ids)}`;
    throw new UsageError(`${problem} Its challenges: ${ids.join(', ') || 'none'}.`);
  }
  if (args.out !== undefined) {
    writePage(args.out, await challengePage(lab, id), context);
    say(context, `The challenge is in ${args.out}. It works offline.`);
    return exit.ok;
  }
  const server = await serveChallengePages(lab, args.port ?? 0);
  const address = server.address + challengePath(id);
  context.terminal.out(`The challenge "${challenge.title}" is at ${address}\n`);
  say(context, 'Press Ctrl-C to stop.');
  await showUntilStopped(address, args, context);
  await server.close();
  return exit.ok;
}

function say({ terminal }: Context, text: string): void {
  terminal.out(`${hang('', text, terminal.width).join('\n')}\n`);
}

/** Throws a UsageError. */
function writePage(file: string, page: string, { cwd }: Context): void {
  const written = save(resolve(cwd, file), page);
  if (written.kind === 'refused')
    throw new UsageError(`${file} cannot be written: ${written.why}. Use --out to choose a writable folder.`);
}

async function showUntilStopped(address: string, { open }: PlayArguments, context: Context): Promise<void> {
  if (open) await context.openInBrowser(address);
  if (!context.signal.aborted) await once(context.signal, 'abort');
}

async function load(manifest: Manifest, saved: PlayedRun | undefined, isServed: boolean): Promise<LoadedLab> {
  // A file may be passed on, so it gets the hidden tests only if its run needs them.
  const tests = saved === undefined || isPlayTest(saved.test) ? 'none' : 'all';
  const lab = await (isServed ? loadLabForPage(manifest) : loadLab(manifest, tests));
  const grade = `npx lockstep grade ${shortLab(manifest.id)}`;
  if (saved !== undefined && !lab.playground.testIds.includes(saved.test))
    throw new UsageError(`Lab ${manifest.id} no longer has a test "${saved.test}". To see the current tests: ${grade}`);
  if (lab.playground.menu.worlds.length === 0)
    throw new UsageError(`Lab ${manifest.id} runs no nodes, so it has no playground. To test it: ${grade}`);
  // Other tests may run parts of the solution, which this page does not need.
  return saved === undefined ? lab : { ...lab, entries: lab.playground.entriesFor(saved.test) };
}

/** Throws a UsageError if the lab has no such part. */
function fragmentOf({ manifest, playground }: LoadedLab, { part, faults }: PlayArguments): string {
  const { worlds } = playground.menu;
  const parts = [...new Set(worlds.flatMap((it) => [...it.parts]))].sort();
  const lab = `Lab ${shortLab(manifest.id)}`;
  if (part !== undefined && !parts.includes(part))
    throw new UsageError(`${lab} has no playground for part ${part}. These parts have one: ${parts.join(', ')}.`);
  const required = manifest.parts.flatMap(({ id, bonus }) => (bonus ? [] : id)).join('');
  return fragmentText(faults ? { faults: part ?? required } : { part });
}
