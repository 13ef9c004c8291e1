/**
 * Copies of old messages that arrive when their receivers have moved on. A profile's `duplication` rarely delays a copy
 * for that long. Nor is it enough to replay everything in order, because a later message often undoes the harm of an
 * earlier one: an `abort` releases the lock that its `prepare` has just taken again.
 */
import type { NodeId } from '#contract';
import type { Draw } from '../../engine/base/draw.ts';
import { messageType } from '../../engine/simulator/messages.ts';
import type { MessageFilter } from '../../engine/simulator/plan.ts';
import { CourseError } from './errors.ts';
import type { PlannedWorld } from './suite.ts';

export interface OldMessages {
  /** When the originals are sent, in ms. Include attempts that are refused, or that go to the wrong node. */
  readonly sent: readonly [from: number, to: number];
  /** When the copies arrive, in ms: after `sent`, and no later than the plan's `healAt`. */
  readonly arrive: readonly [from: number, to: number];
  /** Only messages between these nodes are copied. Default: all nodes. */
  readonly among?: readonly NodeId[];
}

/**
 * A filter that replays some of the messages, in random order. Each run chooses them in one of four ways: all of them,
 * a random sample, those of some types, or those to some nodes. It names no type, so it also works for messages that
 * students design. Throws a CourseError if the times are out of order.
 */
export function drawOldMessages(draw: Draw, { sent, arrive, among }: Required<OldMessages>): MessageFilter {
  const [from, to] = arrive;
  if (!(sent[0] < sent[1] && sent[1] <= from && from < to)) {
    throw new CourseError(
      `Old messages are sent from ${sent[0]} to ${sent[1]} ms, and arrive from ${from} to ${to} ms. ` +
        'Neither period may be empty, and the second must follow the first.',
    );
  }
  const key = `old messages at ${from}`;
  const selections: Partial<MessageFilter>[] = [
    {},
    { chance: draw.between(0.1, 0.6, key, 'share') },
    { where: (message) => draw.oneIn(2, key, 'type', messageType(message)) },
    { to: draw.shuffle(among, key, 'receivers').slice(0, Math.ceil(among.length / 2)) },
  ];
  return {
    window: sent,
    from: among,
    to: among,
    // The shrinker can spare single messages only if the chance is below 1.
    chance: 0.99,
    ...draw.pick(selections, key, 'selection'),
    then: { kind: 'duplicate', copies: 1, notBefore: from, spread: [0, to - from] },
  };
}

/**
 * The world with that filter after its own, so a message that another filter affects is not copied. By default, the
 * first half of the time until healing is replayed during the second. Throws a CourseError if the world heals too
 * early, since healing would deliver the remaining copies all at once.
 */
export function withOldMessages(draw: Draw, world: PlannedWorld, given: Partial<OldMessages> = {}): PlannedWorld {
  const { nodes, network, until, healAt = until } = world.plan;
  const { sent = [0, healAt / 2], arrive = [healAt / 2, healAt], among = nodes.map(({ id }) => id) } = given;
  if (arrive[1] > healAt)
    throw new CourseError(`Old messages arrive until ${arrive[1]} ms, after healing (${healAt} ms). Heal later.`);
  const filters = [...(network.filters ?? []), drawOldMessages(draw, { sent, arrive, among })];
  return { ...world, plan: { ...world.plan, network: { ...network, filters } } };
}
