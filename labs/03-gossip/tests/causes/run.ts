/** What the likely causes of all parts ask about a run. */
import { type FailingRun, type NodeId, type RanHandler, showName } from '#course';
import type { Entry } from '../../messages.ts';
import { type GossipTypes, isScripted } from '../protocol.ts';
import { entriesOf, isSame, keyOf, type Told } from '../rules/entries.ts';

export type Run = FailingRun<GossipTypes>;
export type Handler = RanHandler<GossipTypes>;

export const ownSites = ({ nodes }: Run): NodeId[] => nodes.map(({ node }) => node).filter((it) => !isScripted(it));
export const optionsOf = ({ nodes }: Run): GossipTypes['options'] => nodes[0]?.options ?? {};

/** The site that the violation is about. In a wait it is the one that is stuck, even if another is to blame. */
export const siteIn = ({ wait, second }: Run): NodeId | undefined => wait?.nodes[0] ?? second?.node;

export const isWaiting = ({ wait }: Run): boolean => wait !== undefined;

export const keyIn = ({ violation, nodes }: Run): string | undefined => keyOf(violation, nodes);

export const storedIn = ({ outputs }: Handler): Told[] => outputs.filter((it) => it.type === 'stored');
export const receivedIn = ({ message }: Handler): readonly Entry[] => (message ? entriesOf(message) : []);
export const entriesSentIn = ({ sends }: Handler): Entry[] => sends.flatMap(({ message }) => entriesOf(message));

export const has = (entries: readonly Told[], { key, stamp }: Told): boolean =>
  entries.some((it) => it.key === key && isSame(it.stamp, stamp));

/** The restart before `later`, unless the site has output or sent the entry since, and so has not lost it there. */
export function restartSince(
  run: Run,
  earlier: Handler,
  later: Handler,
  isIt: (entry: Told) => boolean,
): number | undefined {
  if (earlier.boot === later.boot) return undefined;
  const since = run.bootUpTo(later).filter(({ n }) => n < later.n);
  return since.some((it) => [...storedIn(it), ...entriesSentIn(it)].some(isIt)) ? undefined : run.bootUpTo(later)[0]?.n;
}

/** Why a site that needs a timer for its cycles has none that fires in time. */
export function stalledTimer(run: Run, node: NodeId): string | undefined {
  const { cycles, period = 0, antiEntropy } = optionsOf(run);
  const handlers = run.lastBoot(node);
  const last = handlers.findLast(({ timer }) => timer !== undefined) ?? handlers[0];
  if (cycles !== 'timer' || last === undefined || !run.viewOf(node)?.isUp) return undefined;
  const since = handlers.filter(({ n }) => n >= last.n);
  const [timer, ...again] = since.flatMap((it) => it.timersSet.map((set) => ({ ...set, n: it.n })));
  if (run.wait?.timers.every((it) => it.node !== node))
    return timer === undefined ? `${node} sets no timer from #${last.n} on, so its cycles stop.` : undefined;
  // If a site has several timers, we cannot tell which one starts its cycles.
  const names = new Set(handlers.flatMap((it) => it.timersSet).map(({ name }) => name));
  if (timer === undefined || names.size > 1) return undefined;
  const subject = `The timer ${showName(timer.name)}, which ${node} sets in #${timer.n},`;
  if (timer.ms > 2 * period * (antiEntropy ?? 1))
    return `${subject} runs for ${timer.ms} ms, but \`period\` is ${period}.`;
  const reset = again.find(({ n }) => n > timer.n);
  const isOverdue = (run.events.at(-1)?.at ?? 0) - last.event.at > 1500 * timer.ms;
  return reset && isOverdue ? `${subject} is set again in #${reset.n} before it fires, which postpones it.` : undefined;
}
