/** Part D ★: what a failing run shows about a physical clock. Undefined means that it shows nothing. */
import { type FailingRun, type RanHandler, showName, showValue } from '#course';
import type { PhysicalTypes } from '../protocol.ts';
import { round, tick } from '../rules/rounding.ts';

export type Run = FailingRun<PhysicalTypes>;
type Handler = RanHandler<PhysicalTypes>;

/** The messages that the process received between the two facts of the violation. */
export const arrivalsBetween = ({ handlers, first, second }: Run): Handler[] =>
  handlers.filter(({ node, n, message }) => message && node === second?.node && n >= (first?.n ?? 0) && n <= second.n);

export function setBack(run: Run): string | undefined {
  for (const { node, n, message, before, after } of arrivalsBetween(run))
    if (message && before && after && after.time < before.time - tick)
      return (
        `In #${n}, a message with T_m = ${round(message.time)} took ${node}'s status back to ${round(after.time)}. ` +
        'Keep the larger of C and T_m + μ.'
      );
  return undefined;
}

/** A handler whose reading or message differs from its status. */
export function twoClocks({ second }: Run): string | undefined {
  if (!second?.after) return undefined;
  const { node, n, after, outputs, sends } = second;
  const other = [...outputs, ...sends.map((it) => it.message)].find(({ time }) => Math.abs(time - after.time) > tick);
  return (
    other &&
    `In #${n}, ${node}'s ${other.type === 'sync' ? 'message' : 'reading'} has ${round(other.time)}, but its status ` +
      `shows ${round(after.time)}. Both must be the current value of C.`
  );
}

export function notSetForward(run: Run): string | undefined {
  const { first } = run;
  if (!first?.message || !first.after || first.from === undefined) return undefined;
  const { node, n, from, message, after } = first;
  const mu = run.viewOf(node)?.options.mu[from] ?? 0;
  if (after.time >= message.time + mu - tick) return undefined;
  const shows = `After the message in #${n}, ${node}'s status shows ${round(after.time)}`;
  return Math.abs(after.time - message.time) <= tick
    ? `${shows}, which is T_m without the link’s μ = ${round(mu)}.`
    : `${shows}, which is less than T_m + μ = ${round(message.time + mu)}.`;
}

/** What became of the timer that should have sent the next message. */
export function lateRound(run: Run): string | undefined {
  const { second, violation } = run;
  const options = run.viewOf(second?.node)?.options;
  const to = violation.absent?.to?.[0];
  if (second === undefined || options === undefined || to === undefined) return undefined;
  const { node } = second;
  const own = run.handlersOf(node).filter((it) => it.n < second.n);
  const last = own.findLast(({ sends }) => sends.some((it) => it.to === to));
  const others = own.find(({ sends }) => sends.length > 0);
  if (last === undefined && others !== undefined)
    return `In #${others.n}, ${node} sent its time, but not to ${to}, which is one of its \`neighbours\`.`;
  const since = own.filter(({ n }) => n >= (last?.n ?? 0));
  const settings = since.flatMap(({ n, event }) =>
    event.effects.flatMap((it) => (it.kind === 'set-timer' ? { ...it, n } : [])),
  );
  const [set, again] = settings;
  if (set === undefined) {
    if (own.every(({ event }) => event.effects.every(({ kind }) => kind !== 'set-timer')))
      return `${node} has set no timer since it started.`;
    return last?.timer && `${node} has set no timer since the one that fired in #${last.n}. A timer fires only once.`;
  }
  if (settings.some(({ name }) => name !== set.name)) return undefined;
  const timer = `the timer ${showValue(set.name)}`;
  const most = options.tau * (1 - options.kappa);
  if (set.ms > most + tick)
    return (
      `In #${set.n}, ${node} set ${timer} for ${round(set.ms)} ms of its local clock. In τ of real time, the ` +
      `slowest clock advances only τ(1 − κ) = ${round(most)} ms, where κ = ${Number(options.kappa.toPrecision(4))}.`
    );
  const fired = since.find((it) => it.n > set.n && it.timer === set.name);
  if (fired !== undefined && fired.n <= (again?.n ?? Infinity)) return undefined;
  // A shorter setting may keep the old deadline.
  if (again === undefined || again.n === set.n || again.ms < set.ms) return undefined;
  return `${node} set ${timer} in #${set.n}, and again in #${again.n} before it had fired, which put it off.`;
}

export function readingOfOtherId({ first }: Run): string | undefined {
  if (first?.request === undefined) return undefined;
  const [reading] = first.outputs;
  if (reading === undefined || reading.id === first.request.id) return undefined;
  return `The reading in #${first.n} has the id ${showName(reading.id)}. Copy the id from the request.`;
}
