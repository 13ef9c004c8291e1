/** What the steps' checks look for that a script cannot say, because it relates several moments of a run. */
import { entry, type NodeId, ofLesson, type Ref, type Subject, typed, Violation } from '#course';
import type { LogicalTypes, MutexTypes } from '../protocol.ts';

/** By the id of a send: the stamp, as JSON, of its message or of its output, whichever came first. */
type Stamps = { [id: string]: { readonly stamp: string; readonly ref: Ref } };

function withStamp(
  stamps: Stamps,
  event: { id: string; stamp: unknown },
  ref: Ref,
  field: Subject,
): Stamps | Violation {
  const stamp = JSON.stringify(event.stamp);
  const first = entry(stamps, event.id, { stamp, ref });
  if (first.stamp === stamp) return stamps;
  return new Violation(
    { facts: [first.ref, ref], subject: { ...field, expected: { is: JSON.parse(first.stamp) } } },
    `The send of ${event.id} has two stamps: ${first.stamp} and ${stamp}.`,
  );
}

export const oneStamp = typed<LogicalTypes>().property<Stamps>({
  ...ofLesson,
  id: 'one-stamp',
  rule: 'The message and the output of a send carry the same stamp.',
  goal: 'a message is sent',
  exercised: (stamps) => Object.keys(stamps).length > 0,
  initial: () => ({}),
  on: {
    send: (stamps, { message, ref }) => withStamp(stamps, message, ref, { kind: 'send', path: ['stamp'] }),
    output: (stamps, { value, ref }) =>
      value.type === 'event' && value.kind === 'send'
        ? withStamp(stamps, value, ref, { kind: 'output', path: ['stamp'] })
        : stamps,
  },
});

const { property } = typed<MutexTypes>();

/** For runs with one request. */
export const oneRequestTime = property<Stamps>({
  ...ofLesson,
  id: 'one-request-time',
  rule: 'All copies of a request carry the same time.',
  goal: 'a request is sent',
  exercised: (stamps) => Object.keys(stamps).length > 0,
  initial: () => ({}),
  on: {
    send: (stamps, { message, ref }) =>
      message.type === 'request'
        ? withStamp(stamps, { id: 'the request', stamp: message.time }, ref, { kind: 'send', path: ['time'] })
        : stamps,
  },
});

/** By process: the last message that it has received. */
type Received = { [node: NodeId]: { readonly time: number; readonly ref: Ref } };

/** Rule 5 waits for a later message, so an acknowledgement that only repeats the request's time is of no use. */
export const acknowledgesLater = property<Received>({
  ...ofLesson,
  id: 'acknowledges-later',
  rule: 'An acknowledgement has a later time than its request.',
  goal: 'a message arrives',
  exercised: (received) => Object.keys(received).length > 0,
  initial: () => ({}),
  on: {
    deliver: (received, { node, message, ref }) => ({ ...received, [node]: { time: message.time, ref } }),
    send(received, { node, message, ref }) {
      const last = received[node];
      if (message.type !== 'acknowledge' || last === undefined || message.time > last.time) return received;
      const because = `${node} received time ${last.time}, so it should answer with a later one, not ${message.time}.`;
      const subject = { kind: 'send', path: ['time'], expected: { above: last.time } } as const;
      return new Violation({ facts: [last.ref, ref], subject }, because);
    },
  },
});

/** For runs in which each process requests at most once. The state has the time of each one's request. */
export const queuesAsSent = property<{ [process: NodeId]: number }>({
  ...ofLesson,
  id: 'queues-as-sent',
  rule: 'A request is queued with the time in its message.',
  goal: 'a request is sent',
  exercised: (sent) => Object.keys(sent).length > 0,
  initial: () => ({}),
  on: {
    send: (sent, { node, message }) => (message.type === 'request' ? { ...sent, [node]: message.time } : sent),
    status(sent, { node, after, ref }) {
      const wrong = after.queue.find(({ process, time }) => sent[process] !== time);
      if (wrong === undefined) return sent;
      const because = `${node} queued a request with time ${wrong.time}, which ${wrong.process} never sent.`;
      const is = sent[wrong.process];
      const path = ['queue', after.queue.indexOf(wrong)];
      const field = is === undefined ? { path } : { path: [...path, 'time'], expected: { is } };
      return new Violation({ facts: [ref], subject: { kind: 'status', ...field } }, because);
    },
  },
});

export const advancesClock = property<boolean>({
  ...ofLesson,
  id: 'advances-clock',
  rule: 'A process advances its clock when it receives or sends a message.',
  goal: 'a message is sent or received',
  exercised: (hasHappened) => hasHappened,
  initial: () => false,
  on: {
    handled(hasHappened, { node, message, sends, before, after, ref }) {
      if (before === null || (message === null && sends.length === 0)) return hasHappened;
      if (after.time > before.time) return true;
      return new Violation(
        { facts: [ref], subject: { kind: 'status', path: ['time'], expected: { above: before.time } } },
        `This is an event, so ${node}'s clock should advance beyond ${before.time}.`,
      );
    },
  },
});
