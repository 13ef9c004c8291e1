/** The flaws that lab 01's exam can set. Their worlds are in `exam-worlds.ts`. */
import type { Flaw } from '#course';

const oneHolder = 'At most one process holds the resource at a time.';
const inOrder = 'If one request happened before another, it is granted first.';

const ticks = 'A clock ticks once when its process requests, releases, receives a message or acknowledges one.';
const ties = 'Of two equal times, the one from the process with the lower number counts as earlier.';

export const flaws: Flaw[] = [
  {
    variant: 'majority-is-enough',
    part: 'B',
    world: 'four-first-waits',
    flaw:
      'A process whose request is first in its queue does not wait for a later message from every other process. ' +
      'A majority is enough, and it counts itself.',
    situation:
      'p1 has requested the resource, and acknowledgements from p3 and p4 are on their way. ' +
      `p2 can request it once. ${ties}`,
    guarantee: oneHolder,
    cause:
      'p2 entered without a later message from p1, whose earlier request was still on its way. ' +
      'It does not help that majorities overlap, because an acknowledgement is not a vote: every request gets one.',
  },
  {
    variant: 'request-sent-late',
    part: 'B',
    world: 'three-first-waits',
    flaw:
      'A process stamps and queues its own request at once, but sends it to the others only when a timer fires. ' +
      'Until then, its status says that it is idle.',
    situation: `p1 has just made a request, and its timer has not fired yet. p3 can make one too. ${ties}`,
    guarantee: oneHolder,
    cause:
      'p1 acknowledged p3’s request before sending its own earlier one, so it sent its stamps out of ' +
      'order. p3 took the later stamp as proof that no earlier request could follow, and entered out of turn.',
  },
  {
    variant: 'ties-to-oneself',
    part: 'B',
    world: 'two-first-holds',
    flaw:
      'Each process breaks ties in its own favour: it treats its own request as earlier than any request or other ' +
      'message with the same time.',
    situation: `p1 holds the resource, and can request it once more. p2 can request it twice. ${ticks}`,
    guarantee: oneHolder,
    cause:
      'Two concurrent requests had the same time, and each process put its own first. The queues agree only if all ' +
      'processes break ties in the same way.',
  },
  {
    variant: 'any-message-counts',
    part: 'B',
    world: 'two-second-holds',
    flaw:
      'Before it takes the resource, a process should wait for a message from each peer stamped later than its ' +
      'request. This one accepts any message that arrives after it made the request, whatever the stamp.',
    situation:
      'p2 holds the resource, and p1 has just requested it. Each can request it once more after releasing it. ' +
      `${ticks} ${ties}`,
    guarantee: oneHolder,
    cause:
      'A process entered on a message that arrived after its request but had an earlier stamp. Only a later stamp ' +
      'proves that no earlier request can follow on that link, and here the other process made one.',
  },
  {
    variant: 'acknowledgements-never-expire',
    part: 'B',
    world: 'three-first-holds',
    flaw:
      'A process takes the resource when its request heads its queue and it has an acknowledgement from every other ' +
      'process. It never forgets an acknowledgement, and does not check which request it was for.',
    situation: `p1 holds the resource, and can request it once more. p2 can request it once. ${ticks} ${ties}`,
    guarantee: oneHolder,
    cause:
      'p1 entered a second time on the acknowledgements of its first request, which say nothing about requests ' +
      'made since. p2’s request had the earlier stamp, but p1 entered without having seen it, and p2 ' +
      'entered too.',
  },
  {
    variant: 'one-time-per-receiver',
    part: 'B',
    world: 'one-turn-each',
    flaw:
      'A process ticks its clock after sending each copy of a request. If it queues the request with time T, the ' +
      'lower-numbered receiver is told T, and the other T + 1.',
    situation: `p1 holds the resource. p2 and p3 can each request it once. ${ties}`,
    guarantee: oneHolder,
    cause:
      'A request had a later time in the rival’s queue than in its sender’s own. The two requests were so close in ' +
      'time that this reversed their order, so p2 and p3 each found its own request first.',
  },
  {
    variant: 'acknowledgement-is-no-event',
    part: 'B',
    world: 'three-idle',
    flaw:
      'Receiving an acknowledgement leaves a process’s clock unchanged. The process still notes the stamp as the ' +
      'latest time that it has heard from the sender.',
    situation:
      'All three processes are idle. p1 can request the resource twice, and p2 once. Any chain of messages counts ' +
      `for “happened before”. ${ties}`,
    guarantee: inOrder,
    cause:
      'One request happened before the other through an acknowledgement from p3, which did not advance its ' +
      'receiver’s clock. So the stamps put the later request first, and grants follow the stamps.',
  },
  {
    variant: 'clock-only-ticks',
    part: 'B',
    world: 'three-after-a-turn',
    flaw: 'On receiving a message, a process adds 1 to its clock, but does not move it past the message’s stamp.',
    situation:
      'p3 has just released the resource, and only p1 knows that. Each process can now request it once. Any chain ' +
      `of messages counts for “happened before”. ${ticks} ${ties}`,
    guarantee: inOrder,
    cause:
      'A process made its request after another had happened, but the messages in between had not moved its clock ' +
      'past that request’s time. So the stamps put the later request first, and grants follow the stamps.',
  },
];
