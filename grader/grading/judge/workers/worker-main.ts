/**
 * The main loop of a worker thread. It blocks while it waits for a guest, so judging can be written as sequential code.
 */
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import type { BuiltProgram } from '../../compiler/program.ts';
import { boundsOf } from '../../course/make-world.ts';
import type { Manifest } from '../../course/manifest.ts';
import { filesOf, type Suite, testsAndChecks } from '../../course/suite.ts';
import { compareWithManifest, validateSuite, worldValidator } from '../../course/validation/validate-suite.ts';
import { openWorkerChannel } from '../../sandbox/process/worker-channel.ts';
import type { Task } from '../api.ts';
import { Cancelled, type GradingSession, judgeTests } from '../lab/judge-tests.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { reportOf } from '../lab/lab-report.ts';
import { officialSeed } from '../lab/official.ts';
import { RunCache } from '../runs/run-cache.ts';
import { unlessStopped } from '../runs/shrink-counterexample.ts';
import { GuestRunner } from './guest-runner.ts';
import type { Answer, FromWorker, GuestDelivery, ToWorker, WorkerData } from './worker-messages.ts';

type Grade = Extract<ToWorker, { kind: 'grade' }>;

/** Does work other than grading, so that its code is no part of the judge. `runner` has the task's program. */
export type TaskHandler = (task: Task, runner: GuestRunner) => unknown;

export function serveJudge(suite: Suite, handleTask?: TaskHandler): void {
  const main = parentPort;
  if (main === null) throw new Error('the judge runs in a worker thread');
  const say = (message: FromWorker) => main.postMessage(message);
  const data: WorkerData = workerData; // from `openWorker`, which also sends the guests
  const validateWorld = worldValidator(testsAndChecks(suite));
  const cancelled = new Int32Array(data.cancelled);
  const handedOver = new Int32Array(data.guests);
  let guests: MessagePort | undefined;
  let taken = 0;

  const newGuest = (): GuestDelivery => {
    say({ kind: 'need-guest' });
    Atomics.wait(handedOver, 0, taken);
    taken++;
    const delivery = guests === undefined ? undefined : receiveMessageOnPort(guests);
    if (delivery === undefined) throw new Error('no guest was delivered');
    return delivery.message;
  };

  const runCache = new RunCache();
  let runner: GuestRunner | undefined;
  let session: GradingSession | undefined;
  /** Returns a function that gives a runner with this program, and replaces it after it has been discarded. */
  const load = (program: BuiltProgram, manifest: Manifest, hasGuest: boolean) => {
    if (hasGuest && runner?.discarded === false) runner.load(program, boundsOf(manifest));
    else runner = undefined;
    return () => {
      if (runner === undefined || runner.discarded) {
        runner = new GuestRunner(openWorkerChannel(newGuest()), program, boundsOf(manifest));
      }
      return runner;
    };
  };
  const open = ({ number, job, program, sharing, hasGuest }: Grade): GradingSession => {
    return {
      sharing,
      officialSeed,
      validateWorld,
      runCache: job.cached && runCache,
      runner: load(program, job.manifest, hasGuest),
      cancelled: () => Atomics.load(cancelled, 0) >= number,
      progress: (progress) => say({ kind: 'progress', progress }),
    };
  };

  const answer = (message: Exclude<ToWorker, { kind: 'begin' }>): Answer => {
    try {
      if (message.kind === 'grade') {
        // That the tests are valid says nothing about lab.json, which may have changed since.
        if (message.isValid) compareWithManifest(suite, message.job.manifest);
        else validateSuite(suite, message.job.manifest);
        session = open(message);
        return { kind: 'judged', judged: judgeTests(message.job, suite, session) };
      }
      if (message.kind === 'report') {
        if (session === undefined) throw new Error('a report was requested before any job');
        return { kind: 'graded', ...reportOf(message.job, suite, message.judged, session) };
      }
      const current = load(message.job.program, message.job.manifest, message.hasGuest)();
      if (handleTask === undefined) throw new Error('a task needs a judge with a `workerEntry`');
      return {
        kind: 'done',
        result: unlessStopped({ checkCancelled() {} }, current, () => handleTask(message.job, current)),
      };
    } catch (error) {
      if (error instanceof Cancelled) return { kind: 'cancelled' };
      return { kind: 'course-bug', text: error instanceof Error ? error.message : String(error) };
    }
  };

  main.on('message', (message: ToWorker) => {
    if (message.kind !== 'begin') return say(answer(message));
    guests = message.guests;
    const tests = testsAndChecks(suite).map((test) => ({
      id: test.id,
      part: test.part,
      kind: test.kind,
      files: filesOf(test),
    }));
    const entries = entriesIn(suite);
    // The program is built from these before the suite is validated. `openJudge` then finds the field.
    if (entries.some((it) => typeof it.file !== 'string' || typeof it.export !== 'string'))
      throw new Error('a test names no file or no export');
    say({ kind: 'ready', entries, tests });
  });
}
