/** Findings about a rumour that goes cold too soon, or not at all. */

import { showName } from '#course';
import { entryOf, isSame } from '../rules/entries.ts';
import { type Handler, keyIn, optionsOf, type Run, receivedIn, siteIn, storedIn } from './run.ts';

/** The life of the rumour that the violation is about, at its site, from the handler that stored it. */
function rumourIn(run: Run) {
  const node = siteIn(run);
  const key = keyIn(run);
  if (node === undefined || key === undefined) return undefined;
  const all = run.handlersOf(node);
  const entryIn = (it: Handler) => storedIn(it).findLast((entry) => entry.key === key);
  const stores = all.findLast(entryIn);
  const entry = stores && entryIn(stores);
  if (stores === undefined || entry === undefined) return undefined;
  // The violation may name a later value, which has not reached the site.
  const { value = entry.value } = entryOf(run.violation);
  if (value !== entry.value) return undefined;
  const isHot = (status: Handler['after']) => status !== null && 'hot' in status && status.hot.includes(key);
  const handlers = all.filter((it) => it.n >= stores.n && it.boot === stores.boot);
  return { node, name: showName(key), entry, stores, handlers, isHot };
}

type Rumour = NonNullable<ReturnType<typeof rumourIn>>;

/** Which way of miscounting the answers up to `end` would reach k. */
function miscount(run: Run, { entry, stores, handlers, isHot }: Rumour, end: Handler): string {
  const { lose } = optionsOf(run);
  if (!lose?.feedback) return '';
  const k = lose.by === 'counter' ? lose.k : 1;
  let cycle = 0;
  const answers = handlers.flatMap(({ n, request, timer, message }) => {
    if (request?.type === 'cycle' || timer !== undefined) cycle++;
    const entries = n <= end.n && message?.type === 'feedback' ? message.entries : [];
    return entries.filter(({ key }) => key === entry.key).map((it) => ({ ...it, n, cycle }));
  });
  const own = answers.filter(({ stamp }) => isSame(stamp, entry.stamp));
  const useful = own.findLast(({ needed }) => needed);
  const all = own.filter(({ needed }) => !needed);
  const recent = all.filter((it) => it.cycle >= (useful?.cycle ?? 0));
  const twins = recent
    .map((answer) => new Set(own.filter((it) => it.cycle === answer.cycle).map(({ n }) => `#${n}`)))
    .find(({ size }) => size > 1);
  if (twins && recent.length >= k)
    return `The answers in ${[...twins].join(' and ')} arrive in the same cycle, so they must count as one.`;
  if (useful && new Set(all.map((it) => it.cycle)).size >= k)
    return `The \`needed: true\` in #${useful.n} must reset the count to 0.`;
  if (!isHot(stores.before) && answers.length === own.length) return '';
  return `The count for the entry from #${stores.n} must start at 0, and must ignore answers about older entries.`;
}

export function goesCold(run: Run): string | undefined {
  const rumour = rumourIn(run);
  if (rumour === undefined) return undefined;
  const { node, name, stores, handlers, isHot } = rumour;
  // A design need not list a rumour in the cycle in which it arrived.
  const hot = handlers.find((it) => isHot(it.after));
  if (hot === undefined) return `${node} stores ${name} in #${stores.n}, but its status never lists it as hot.`;
  const cold = handlers.find((it) => it.n > hot.n && !isHot(it.after));
  if (cold === undefined) return undefined;
  return `In #${cold.n}, ${name} is no longer hot in the status of ${node}. ${miscount(run, rumour, cold)}`.trimEnd();
}

export function staysHot(run: Run): string | undefined {
  const rumour = rumourIn(run);
  if (rumour === undefined) return undefined;
  const { node, name, entry, handlers, isHot } = rumour;
  const again = handlers
    .slice(1)
    .find((it) => !isHot(it.before) && isHot(it.after) && receivedIn(it).some(({ key }) => key === entry.key));
  return again && `${name} is no news to ${node} when it arrives in #${again.n}, but it becomes hot again.`;
}
