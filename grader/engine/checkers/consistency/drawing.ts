/** The drawing of an illegal history: its two operations, and the last ones of the longest legal order before them. */
import type { ClientLines } from '../../trace/client-lines.ts';
import { type History, type Illegal, operationAt } from './history.ts';
import type { AnyModel } from './model.ts';

/** The maximum number of operations drawn from the longest legal order, besides the two that contradict each other. */
const drawnMax = 14;
/** The maximum number of operations listed for each order below the drawing (the last ones). */
const namedMax = 4;

export function drawingOf(
  history: History<unknown>,
  whole: AnyModel,
  { first, second, prefixes, parts }: Illegal,
): ClientLines {
  const model = (parts && whole.parts?.only(parts)) ?? whole;
  const order = prefixes[0]?.order ?? [];
  const drawn = [...new Set([...order.slice(-drawnMax), first, second])];
  const describeAt = (place: number) => {
    const { input, answer } = operationAt(history, place);
    return model.describe(input, answer?.output);
  };
  const markAt = (place: number) => {
    if (place === first) return place === second ? 3 : 1;
    return place === second ? 2 : 0;
  };
  return {
    operations: drawn
      .sort((a, b) => a - b)
      .map((place) => {
        const { client, asked, answer } = operationAt(history, place);
        const mark = markAt(place);
        return { client, text: describeAt(place), asked, answered: answer?.at ?? null, mark };
      }),
    hidden: new Set([...order, first, second]).size - drawn.length,
    orders: prefixes.map((it) => ({
      texts: [...(it.order.length > namedMax ? ['…'] : []), ...it.order.slice(-namedMax).map(describeAt)],
      state: it.state,
    })),
  };
}
