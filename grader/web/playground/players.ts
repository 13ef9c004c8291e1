/** Steers a session without a person. */

import { drawFrom } from '../../engine/base/draw.ts';
import type { Move } from '../../engine/simulator/actions.ts';
import { rulesOut } from '../../grading/course/playground.ts';
import type { Session } from './session.ts';

/** Makes random moves, except those of the `forbidden` kinds, until the run ends. */
export function playAtRandom(
  session: Session,
  seed: number,
  moves: number,
  forbidden: readonly string[] = [],
  afterMove = () => {},
): void {
  const draw = drawFrom(seed);
  let draws = 0;
  const choose = <T>(from: readonly T[]) => draw.pick(from, draws++);
  const pick = <T>(from: readonly T[]) => (from.length === 0 ? undefined : choose(from));
  let now = 0;
  for (let made = 0; made < moves; made++) {
    const { nodes, messages, cuts, msPerSecond, ending, at } = session.frame();
    if (ending !== undefined) return;
    const node = choose(nodes);
    const other = choose(nodes);
    const message = pick(messages);
    const cut = pick(cuts);
    const timer = pick(node.timers)?.name;
    const label = pick(node.buttons);
    const named = message && { from: message.from, to: message.to, type: message.type, nth: message.nth };
    const undoing = nodes.flatMap(({ id, isUp, isPaused }): Move[] => {
      if (isPaused) return [{ kind: 'resume', node: id }];
      return isUp ? [] : [{ kind: 'restart', node: id }];
    });
    const request = label === undefined ? undefined : session.requestOf(node.id, label);
    // A move that is listed several times is that much more likely.
    const choices: (Move | undefined)[] = [
      pick(undoing),
      pick(undoing),
      pick(undoing),
      request,
      request,
      request,
      { kind: choose(['crash', 'pause'] as const), node: node.id },
      cut && { kind: 'heal', from: cut[0], to: cut[1] },
      cut && { kind: 'heal', from: cut[0], to: cut[1] },
      { kind: 'cut', from: node.id, to: other.id, oneWay: choose([true, false]) },
      timer === undefined ? undefined : { kind: 'fire', node: node.id, timer },
      named && { kind: choose(['deliver', 'drop', 'duplicate'] as const), ...named },
      named && { kind: 'delay', ...named, ms: msPerSecond * choose([2, 20]) },
    ];
    const move = choose(choices.filter((it) => it !== undefined));
    now = Math.max(now, at);
    if (!forbidden.some((entry) => rulesOut(entry, move))) session.act([move], now);
    now += 1000 * msPerSecond * choose([0, 0.2, 0.5, 1, 3]);
    session.play(now);
    afterMove();
  }
}
