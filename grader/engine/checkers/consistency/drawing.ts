/** The drawing of an illegal history: its two operations, and the last ones of the longest legal order before them. */
import type { ClientLines } from '../../trace/client-lines.ts';
import type { CheckResult, History, Operation } from './history.ts';
import type { AnyModel } from './model.ts';

/** The maximum number of operations drawn from the longest legal order, besides the two that contradict each other. */
const drawnMax = 14;
/** The maximum number of operations listed for each order below the drawing (the last ones). */
const namedMax = 4;

export function drawingOf(
  history: History<unknown>,
  whole: AnyModel,
  { first, second, prefixes, parts }: Extract<CheckResult, { kind: 'illegal' }>,
): ClientLines {
  const model = (parts && whole.parts?.only(parts)) ?? whole;
  const order = prefixes[0]?.order ?? [];
  const drawn = [...new Set([...order.slice(-drawnMax), first, second])];
  const textOf = (place: number) => {
    const { input, answer } = history[place] as Operation<unknown>; // indices into this history
    return model.describe(input, answer?.output);
  };
  return {
    operations: drawn
      .sort((a, b) => a - b)
      .map((place) => {
        const { client, asked, answer } = history[place] as Operation<unknown>; // as above
        const mark = place === second ? (place === first ? 3 : 2) : place === first ? 1 : 0;
        return { client, text: textOf(place), asked, answered: answer?.at ?? null, mark };
      }),
    hidden:
      order.length +
      (order.includes(second) ? 0 : 1) +
      (order.includes(first) || first === second ? 0 : 1) -
      drawn.length,
    orders: prefixes.map((it) => ({
      texts: [...(it.order.length > namedMax ? ['…'] : []), ...it.order.slice(-namedMax).map(textOf)],
      state: it.state,
    })),
  };
}
