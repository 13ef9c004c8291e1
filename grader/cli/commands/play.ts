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
import type { PlayedRun } from '../../web/playground/frame.ts';
import { runIn } from '../../web/playground/inputs.ts';
import { type LoadedLab, loadLab } from '../../web/playground/load-lab.ts';
import { pageProgram, standalonePage } from '../../web/playground/page.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { loadLabForPage, serveLabPage } from '../lab-pages.ts';
import { labOrCurrent } from '../logbook-file.ts';
import { labOfTranscript, readTranscript, sourceFromLabel } from '../transcript-file.ts';

interface View {
  readonly part?: string | undefined;
  readonly challenge?: string | undefined;
  readonly faults?: boolean | undefined;
}

export interface PlayArguments extends View {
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
  const { terminal, signal } = context;
  const say = (text: string) => terminal.out(`${hang('', text, terminal.width).join('\n')}\n`);
  const course = await context.course();
  const { what = '' } = args;
  const transcript = /\.lockstep($|[/\\])/i.test(what) ? readTranscript(what, context.cwd) : undefined;
  const manifest = transcript
    ? labOfTranscript(transcript, what, await course.labs())
    : await labOrCurrent(course, args.what);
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
    say(`The run was saved with a program that is not here (${transcript?.program}), so yours runs instead.`);
    source = handedIn;
  }
  const start = fragmentOf(lab, args);
  if (args.out !== undefined) {
    const read = await course.program(manifest, source);
    const program = await pageProgram(lab, read);
    const page = await standalonePage(lab, { program, saved, start });
    const written = save(resolve(context.cwd, args.out), page);
    if (written.kind === 'refused')
      throw new UsageError(`${args.out} cannot be written: ${written.why}. Use --out to choose a writable folder.`);
    const isOwn = program.folder.startsWith('solutions/') || read.standIns !== undefined;
    const references = isOwn ? [] : (manifest.reference ?? []).map(referenceName);
    const secrets = [
      `the code in ${program.folder}`,
      ...(lab.entries.some(({ file }) => references.includes(file)) ? ['part of the solution'] : []),
      ...(saved && !isPlayTest(saved.test) ? ['the hidden tests'] : []),
    ];
    const contents = new Intl.ListFormat('en-GB').format(secrets);
    say(`The playground is in ${args.out}. It works offline. It contains ${contents}, so be careful where you put it.`);
    return exit.ok;
  }
  const judge = await context.openJudge({ warm: true });
  const cached: CachedResults = new Map();
  const grade = (request: GradeRequest) => judge.grade({ ...request, cached });
  const serving = await serveLabPage({ lab, grade, run: saved, port: args.port ?? 0 }, source, context);
  const address = `${serving.address}${start && `#${start}`}`;
  terminal.out(`The page for lab ${shortLab(manifest.id)} is at ${address}\n`);
  say('When you save a file, the page grades it, and replays the run with your new code. Press Ctrl-C to stop.');
  if (args.open) await context.openInBrowser(address);
  if (!signal.aborted) await once(signal, 'abort');
  await serving.close();
  await judge.close();
  return exit.ok;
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

/** Throws a UsageError if the lab has no such part or challenge. */
function fragmentOf({ manifest, playground }: LoadedLab, { part, challenge, faults }: View): string {
  const { worlds, challenges } = playground.menu;
  const ids = challenges.map(({ id }) => id);
  const parts = [...new Set(worlds.flatMap((it) => [...it.parts]))].sort();
  const lab = `Lab ${shortLab(manifest.id)}`;
  if (challenge !== undefined && !ids.includes(challenge))
    throw new UsageError(
      `${lab} has no challenge "${challenge}".${didYouMean(challenge, ids)} Its challenges: ${ids.join(', ') || 'none'}.`,
    );
  if (part !== undefined && !parts.includes(part))
    throw new UsageError(`${lab} has no playground for part ${part}. These parts have one: ${parts.join(', ')}.`);
  const required = manifest.parts.flatMap(({ id, bonus }) => (bonus ? [] : id)).join('');
  return fragmentText(faults ? { faults: part ?? required } : { part, challenge });
}
