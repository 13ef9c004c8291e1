/** What runs in a worker's thread. It blocks while it waits for a guest, so that judging reads like a plain program. */
import { type MessagePort, parentPort, receiveMessageOnPort, workerData } from 'node:worker_threads';
import { boundsOf } from '../../course/make-world.ts';
import { allTests, filesOf, type Suite } from '../../course/suite.ts';
import { openLink } from '../../sandbox/process/link.ts';
import { CalledOff, judgeTests } from '../lab/judge-tests.ts';
import { entriesIn } from '../lab/lab-files.ts';
import { reportOf } from '../lab/lab-report.ts';
import { GuestAnswerer } from './answerer.ts';
import type { Answer, FromWorker, GuestDelivery, ToWorker, WorkerData } from './worker-messages.ts';

type Grade = Extract<ToWorker, { kind: 'grade' }>;

export function serveJudge(suite: Suite): void {
  const main = parentPort;
  if (main === null) throw new Error('the judge runs in a worker thread');
  const say = (message: FromWorker) => main.postMessage(message);
  const data = workerData as WorkerData;
  const calledOff = new Int32Array(data.calledOff);
  const handedOver = new Int32Array(data.guests);
  let guests: MessagePort | undefined;
  let taken = 0;

  const newGuest = (): GuestDelivery => {
    say({ kind: 'need-guest' });
    Atomics.wait(handedOver, 0, taken);
    taken++;
    const delivery = guests === undefined ? undefined : receiveMessageOnPort(guests);
    if (delivery === undefined) throw new Error('no guest came');
    return delivery.message as GuestDelivery;
  };

  let answerer: GuestAnswerer | undefined;
  const grade = ({ number, job, program, sharing, hasGuest }: Grade): Answer => {
    if (hasGuest && answerer?.discarded === false) answerer.load(program, boundsOf(job.manifest));
    else answerer = undefined;
    const judged = judgeTests(job, suite, {
      sharing,
      answerer() {
        if (answerer === undefined || answerer.discarded) {
          answerer = new GuestAnswerer(openLink(newGuest()), program, boundsOf(job.manifest));
        }
        return answerer;
      },
      calledOff: () => Atomics.load(calledOff, 0) >= number,
      progress: (progress) => say({ kind: 'progress', progress }),
      engineNote: (test, text) => say({ kind: 'engine-note', test, text }),
    });
    return { kind: 'judged', judged };
  };

  const answer = (message: Exclude<ToWorker, { kind: 'begin' }>): Answer => {
    try {
      if (message.kind === 'grade') return grade(message);
      return { kind: 'graded', report: reportOf(message.job, suite, message.judged) };
    } catch (error) {
      if (error instanceof CalledOff) return { kind: 'called-off' };
      return { kind: 'course-bug', text: error instanceof Error ? error.message : String(error) };
    }
  };

  main.on('message', (message: ToWorker) => {
    if (message.kind !== 'begin') return say(answer(message));
    guests = message.guests;
    const tests = allTests(suite).map((test) => ({
      id: test.id,
      part: test.part,
      kind: test.kind,
      files: filesOf(test),
    }));
    say({ kind: 'ready', entries: entriesIn(suite), tests });
  });
}
