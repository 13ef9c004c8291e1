/**
 * `lockstep replay <file>`: judges the recorded answers of a run again, without the program that gave them. With --live
 * the current program runs on the same schedule, which shows whether the bug is fixed.
 */
import { basename, resolve } from 'node:path';
import { isWalk } from '../../engine/simulator/walk-moves.ts';
import { describeInFull, describeUntimedInFull } from '../../engine/trace/describe.ts';
import { harmlessJson } from '../../engine/trace/text.ts';
import type { Transcript } from '../../engine/trace/transcript.ts';
import { CourseError, UsageError } from '../../grading/course/errors.ts';
import { isPath } from '../../grading/course/make-world.ts';
import type { Manifest } from '../../grading/course/manifest.ts';
import { isPlayed } from '../../grading/course/playground.ts';
import type { Counterexample, Failure, OpenedRun } from '../../grading/judge/report.ts';
import { type ReplayOutcome, replayTranscript } from '../../grading/judge/runs/replay.ts';
import type { Program } from '../../grading/loader/program.ts';
import { save } from '../../grading/loader/save.ts';
import { folderOfLines, programFlags, programName, quoted, shortLab } from '../../views/reports/commands.ts';
import { hang } from '../../views/reports/layout.ts';
import { renderProblems } from '../../views/reports/problems.ts';
import { plural, styleOf } from '../../views/reports/style.ts';
import {
  renderCounterexample,
  renderFailure,
  renderOpenedRun,
  STAND_INS,
  verdictOf,
} from '../../views/reports/text.ts';
import { renderCounterexamplePage, renderOpenedRunPage } from '../../web/report/html.ts';
import type { Context } from '../context.ts';
import { type ExitCode, exit } from '../exit.ts';
import { lookOf } from '../terminal.ts';
import { labOfTranscript, readTranscript, sourceFromLabel } from '../transcript-file.ts';

export interface ReplayArguments {
  readonly file: string;
  readonly live?: boolean;
  /** Also list every event of the run, one per line. */
  readonly full?: boolean;
  /** Show the run in the browser instead of the terminal. */
  readonly open?: boolean;
  readonly format: 'text' | 'json';
}

export async function replay(args: ReplayArguments, context: Context): Promise<ExitCode> {
  const transcript = readTranscript(args.file, context.cwd);
  const course = await context.course();
  const labs = await course.labs();
  const lab = labOfTranscript(transcript, args.file, labs);
  if (args.live && isPlayed(transcript))
    throw new UsageError(
      `${args.file} was saved from the playground. To repeat it with the current program: npx lockstep play ${quoted(args.file)}`,
    );
  return args.live ? replayLive(args, transcript, lab, context) : replayRecorded(args, transcript, labs, context);
}

async function replayRecorded(
  args: ReplayArguments,
  transcript: Transcript,
  labs: readonly Manifest[],
  context: Context,
): Promise<ExitCode> {
  const outcome = await replayTranscript(
    transcript,
    labs.map((lab) => lab.id),
  );
  if (args.format === 'json') {
    context.terminal.out(jsonOf({ format: 1, ...about(transcript), outcome }));
    if (outcome.kind === 'holds' && mayHold(transcript)) return exit.ok;
    return outcome.kind === 'fails' ? exit.missing : exit.notEstablished;
  }
  if (args.open && outcome.kind === 'fails') return openPage(args, transcript, outcome.counterexample, context);
  if (args.open && outcome.kind === 'holds' && mayHold(transcript))
    return openPage(args, transcript, outcome.run, context);
  return showRecorded(args, transcript, outcome, context);
}

/** Whether the run need not have been saved as a counterexample. */
const mayHold = (transcript: Transcript): boolean => isPlayed(transcript) || transcript.property === null;

/** `program`: the one that has just made the run. A transcript has no source. */
async function openPage(
  args: ReplayArguments,
  transcript: Transcript,
  run: Counterexample | OpenedRun,
  context: Context,
  program?: Program,
): Promise<ExitCode> {
  const title = heading(transcript, styleOf({ ...context.terminal, color: false, unicode: true }));
  const again = `npx lockstep ${isPlayed(transcript) ? `play ${quoted(args.file)}` : `replay ${quoted(args.file)} --live`}`;
  const name = `.lockstep/${basename(args.file, '.lockstep')}${args.live ? '-live' : ''}.html`;
  const file = resolve(context.cwd, name);
  const around = { title, again, program };
  const page = 'ending' in run ? renderOpenedRunPage(run, around) : renderCounterexamplePage(run, around);
  const saved = save(file, await page, { makeFolder: true });
  if (saved.kind === 'refused')
    throw new UsageError(`${name} cannot be written: ${saved.why}. Run the command in a writable folder.`);
  context.terminal.out(
    `The run is in ${name}. If no browser appears, open that file yourself; it is self-contained.\n`,
  );
  await context.openInBrowser(file);
  return 'ending' in run ? exit.ok : exit.missing;
}

const about = ({ lab, test, seed, property, program }: Transcript) => ({ lab, test, seed, property, program });

const jsonOf = (value: object): string => `${harmlessJson(JSON.stringify(value, null, 2))}\n`;

function showRecorded(
  args: ReplayArguments,
  transcript: Transcript,
  outcome: ReplayOutcome,
  { terminal }: Context,
): ExitCode {
  const style = styleOf(terminal);
  const say = (text: string) => terminal.out(`${hang('', text, style.width).join('\n')}\n`);
  terminal.out(`${heading(transcript, style)}\n`);
  switch (outcome.kind) {
    case 'fails': {
      if (outcome.stale)
        say(
          "The lab's tests have changed since this run was recorded. " +
            'The recording still matches, and this is the verdict of the current tests.',
        );
      if (args.full) terminal.out(`\n${everyEvent(outcome.counterexample)}\n`);
      const folder = folderOfLines(transcript.lab, transcript.program);
      terminal.out(`\n${renderCounterexample(outcome.counterexample, { ...lookOf(terminal), folder })}\n`);
      const typed = quoted(args.file);
      const suggest = (label: string, command: string) =>
        terminal.out(`${label.padEnd(40)}${style.ink.cyan(`npx lockstep ${command}`)}\n`);
      if (!args.full) suggest('Every event, one per line:', `replay ${typed} --full`);
      suggest('Step by step, in your browser:', `replay ${typed} --open`);
      if (!isPlayed(transcript)) suggest('The current program, same schedule:', `replay ${typed} --live`);
      suggest('Continue by hand from any event:', `play ${typed}`);
      if (sourceFromLabel(transcript.program).kind !== 'folder')
        suggest('Line by line, in a debugger:', `debug ${typed}${programFlags(transcript.program)}`);
      return exit.missing;
    }
    case 'holds':
      if (isPlayed(transcript)) {
        say(`This run violates no rule. To see it: npx lockstep play ${quoted(args.file)}`);
        return exit.ok;
      }
      if (mayHold(transcript)) {
        terminal.out(
          `\n${args.full ? `${everyEvent(outcome.run)}\n` : renderOpenedRun(outcome.run, lookOf(terminal))}`,
        );
        return exit.ok;
      }
      say(
        outcome.stale
          ? "The lab's tests have changed since this run was recorded. Under the current tests, it violates no rule."
          : 'On replay, this run violates no rule. That is a bug in Lockstep: please report it and attach the file.',
      );
      return exit.notEstablished;
    case 'mismatch': {
      if (isPlayed(transcript)) {
        say(
          `The playground has changed since this run was saved. To repeat it: npx lockstep play ${quoted(args.file)}`,
        );
        return exit.notEstablished;
      }
      const seeded = `--test ${transcript.test} --seed ${transcript.seed}`;
      say(
        'The recording does not match the world of this ' +
          `test${outcome.stale ? ', which has changed since it was made' : ''}. Record the run again: ` +
          `npx lockstep grade ${shortLab(transcript.lab)} ${isWalk(transcript.choices) ? '--full' : seeded}`,
      );
      return exit.notEstablished;
    }
    case 'unknown-lab':
    case 'unknown-test':
      throw new UsageError(
        `Lab ${transcript.lab} no longer has a test "${transcript.test}", so the run cannot be judged. ` +
          `To see the current tests: npx lockstep grade ${shortLab(transcript.lab)}`,
      );
    default:
      return outcome satisfies never;
  }
}

function heading({ lab, test, seed, choices, program }: Transcript, { ink, dot }: ReturnType<typeof styleOf>): string {
  const random = isWalk(choices) ? 'found by the search for harm' : `seed ${seed}`;
  const run = isPath(choices) ? plural(choices.length, 'step') : random;
  return ink.bold(`Lab ${shortLab(lab)} ${dot} ${test} ${dot} ${run} ${dot} ${programName(program)}`);
}

/** Every event of the run, one per line. The diagram shows only those that matter. */
const everyEvent = ({ events, isUntimed }: Pick<Counterexample, 'events' | 'isUntimed'>): string =>
  events.map(isUntimed ? describeUntimedInFull : describeInFull).join('\n');

async function replayLive(
  args: ReplayArguments,
  transcript: Transcript,
  lab: Manifest,
  context: Context,
): Promise<ExitCode> {
  const { terminal, signal } = context;
  const course = await context.course();
  const program = await course.program(lab, sourceFromLabel(transcript.program));
  const judge = await context.openJudge();
  try {
    const { test, seed, choices, property } = transcript;
    const show = property === null ? undefined : { id: property };
    const outcome = await judge.grade({ lab: lab.id, program, test, seed, choices, show, signal, opensRun: args.open });
    if (outcome.kind === 'interrupted' || signal.aborted) {
      terminal.err('Interrupted.\n');
      return exit.interrupted;
    }
    if (outcome.kind === 'course-bug') throw new CourseError(outcome.text);
    const { tests, problems, failures } = outcome.report;
    const failure = failures.find(({ id }) => id === property) ?? failures[0];
    const counterexample = failure?.counterexample;
    if (args.open && counterexample?.events.length)
      return await openPage(args, transcript, counterexample, context, program);
    if (outcome.report.run?.isNamed) return await openPage(args, transcript, outcome.report.run, context, program);
    const [result] = tests;
    if (result?.why === 'waiting')
      throw new UsageError(
        `The test ${test} cannot run yet. ${result.because} To see the run as it was recorded, leave out --live.`,
      );
    if (outcome.report.hasStandIns && args.format === 'text')
      terminal.out(
        `${hang('', `${STAND_INS} So this run may differ from the recording.`, terminal.width).join('\n')}\n`,
      );
    if (result?.verdict !== 'rejected') return showLive(args, transcript, failure, context);
    terminal.out(
      args.format === 'json'
        ? jsonOf({ format: 1, ...about(transcript), outcome: { kind: 'rejected', problems } })
        : renderProblems(problems, folderOfLines(lab.id, program.label), lookOf(terminal)),
    );
    return exit.missing;
  } finally {
    await judge.close();
  }
}

function showLive(
  args: ReplayArguments,
  transcript: Transcript,
  found: Failure | undefined,
  { terminal }: Context,
): ExitCode {
  const style = styleOf(terminal);
  // A failure that needs a liberty has the id of a convention, but its counterexample says what went wrong.
  const counterexample = found?.counterexample;
  const { id, verdict } = counterexample
    ? { id: counterexample.property, verdict: verdictOf(counterexample) }
    : (found ?? {});
  const same = transcript.property === null ? verdict === 'threw' : id === transcript.property;
  const kindOfFailure = same ? 'still-breaks' : 'breaks-otherwise';
  const kind = found === undefined ? 'no-longer-breaks' : kindOfFailure;
  const code = kind === 'no-longer-breaks' ? exit.ok : exit.missing;
  if (args.format === 'json') {
    terminal.out(
      jsonOf({ format: 1, ...about(transcript), outcome: { kind, counterexample: found?.counterexample ?? null } }),
    );
    return code;
  }
  const rule = transcript.property;
  const failure = rule === null ? 'throws' : `violates ${rule}`;
  const sentence = {
    'still-breaks': rule === null ? 'Still throws.' : `Still violates ${rule}.`,
    'no-longer-breaks': rule === null ? 'Does not fail on this schedule.' : `No longer ${failure} on this schedule.`,
    'breaks-otherwise': `No longer ${failure}, but now fails in a different way.`,
  }[kind];
  terminal.out(
    `${heading(transcript, style)}\n${style.paint(kind === 'no-longer-breaks' ? 'passed' : 'violated', sentence)}\n`,
  );
  if (found !== undefined) {
    if (args.full && counterexample) terminal.out(`\n${everyEvent(counterexample)}\n`);
    const look = { ...lookOf(terminal), folder: folderOfLines(transcript.lab, transcript.program) };
    terminal.out(`\n${renderFailure(found, look)}`);
    return code;
  }
  const grade = `npx lockstep grade ${shortLab(transcript.lab)}${programFlags(transcript.program)}`;
  const all = isWalk(transcript.choices)
    ? `search again:\n  ${grade} --full`
    : `run them all:\n  ${grade} --test ${transcript.test}`;
  terminal.out(`That is only one schedule. To ${all}\n`);
  return code;
}
