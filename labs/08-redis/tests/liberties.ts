/** What the played sentinels do, although some designs never would. `scenarios/opinions.ts` has the scenarios. */
import { type Rule, typed } from '#course';
import type { Message } from '../messages.ts';

// `SentinelTypes` is inferred from the protocol, which lists this liberty.
const { liberty } = typed<{ message: Message; request: unknown; output: unknown; status: unknown; options: unknown }>();

export const interoperable: Rule = {
  id: 'interoperable',
  class: 'convention',
  rule: 'A sentinel copes with the liberties of other designs.',
  cause: 'A downReply with `isDown: false` is no agreement, and it withdraws the earlier opinion of its sender.',
  source: 'Redis Sentinel',
  lecture: 'sentinel',
};

export const saysUp = liberty({
  id: 'says-up',
  does: 'answers `isDown: false` instead of staying silent',
  convention: interoperable,
  watchedIn: ['asked-about-everybody'],
  alsoWatchedIn: ['sentinels'],
  instead: ({ message }) => (message.type === 'downReply' && !message.isDown ? [] : undefined),
});
