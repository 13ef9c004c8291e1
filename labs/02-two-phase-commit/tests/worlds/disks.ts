/** The worlds of part A: one node with two disks, its workload, and the faults of its pages. */
import {
  type Draw,
  type Fault,
  type Mixture,
  type NodePlan,
  type PlannedWorld,
  sharesOf,
  textsOf,
  times,
  within,
} from '#course';
import type { StableOptions, StableRequest } from '../../messages.ts';
import { promises, usual } from './domain.ts';

type Disks = NonNullable<NodePlan['disk']>;

/** T_D in scenario scripts, in ms. */
export const cleanupEvery = 40;

/**
 * The node `d1`. The probabilities in `disk` are per put or get, and its bounds are the ones that the options promise.
 */
export function storage(disk: Disks, every: number = cleanupEvery): NodePlan {
  const options: StableOptions = {
    softReads: disk.softReads ?? 1,
    badWrites: disk.badWrites ?? 1,
    cleanupEvery: every,
  };
  return { id: 'd1', role: 'storage', options, disk: { cleanedWithin: 1.5 * every, ...disk } };
}

export const put = (id: string, page: number, data: string): StableRequest => ({ type: 'put', id, page, data });
export const get = (id: string, page: number): StableRequest => ({ type: 'get', id, page });
export const cleanup = (id: string): StableRequest => ({ type: 'cleanup', id });

/** The maximum for each kind of fault. An omitted kind never occurs. Counts are for the whole run. */
interface DiskFaults {
  readonly softRead: number;
  readonly nullWrite: number;
  readonly badWrite: number;
  readonly torn: number;
  readonly crashes: number;
  readonly decays: number;
  readonly disasters?: number;
}

/** Where there are many pages, the first put of each writes a string that is easily mistaken for null. */
function drawRequests(draw: Draw, pairs: number, span: number) {
  const texts = textsOf(draw, promises.data, 10, (i) => `v${i}`, 'data');
  const requests = times(200, (i) => {
    const id = `r${i + 1}`;
    const page = draw.integer(0, pairs - 1, 'page', i);
    const kind = draw.chance('kind', i);
    const data = draw.chance('plain', i) < 0.5 ? `v${i + 1}` : draw.pick(texts, 'data', i);
    const request = kind < 0.45 ? put(id, page, data) : kind < 0.97 ? get(id, page) : cleanup(id);
    return { at: draw.between(1, span, 'request at', i), node: 'd1', request };
  });
  if (pairs <= usual.pairs.to) return { requests, firstPuts: [] };
  const likeNull = [promises.data.forms.empty, promises.data.forms['"null"'], draw.pick(texts, 'first data')];
  const firstPutAt = new Map<number, number>();
  for (const { at, request } of [...requests].sort((a, b) => a.at - b.at)) {
    if (request.type !== 'put' || firstPutAt.has(request.page)) continue;
    firstPutAt.set(request.page, at);
    request.data = draw.pick(likeNull, 'first data', request.page);
  }
  return { requests, firstPuts: [...firstPutAt.values()] };
}

/**
 * Requests and faults for 30 T_D. Some runs have every kind of fault, and some have one or none. After that the faults
 * stop, but gets continue to the end, because cleanup must not wait for the node to be idle.
 */
export function served(draw: Draw, has: Mixture, most: DiskFaults): PlannedWorld {
  const share = sharesOf<keyof DiskFaults>(draw, most, 0.3);
  const isLarge = has('many pages') && draw.chance('large') < 0.6;
  const pairs = within(draw, isLarge ? { from: usual.pairs.to + 1, to: 40 } : usual.pairs, 'pairs');
  const every = within(draw, promises.cleanupEvery, 'T_D');
  const span = 30 * every;
  const disk = {
    pairs,
    softRead: share('softRead'),
    nullWrite: share('nullWrite'),
    badWrite: share('badWrite'),
    torn: share('torn'),
    softReads: within(draw, promises.softReads, 'soft in a row'),
    badWrites: within(draw, promises.badWrites, 'bad in a row'),
  };
  const { requests, firstPuts } = drawRequests(draw, pairs, span);
  const until = span + 2 * every;
  for (let at = span; at < until; at += every / 4) requests.push({ at, node: 'd1', request: get(`late ${at}`, 0) });
  const struck = times(Math.round(share('disasters')), (i) => ({
    page: draw.integer(0, pairs - 1, 'disaster page', i),
    at: draw.between(1, span, 'disaster at', i),
  }));
  // A page that a disaster strikes never revives. Otherwise either of two old values could be correct.
  const isAllowed = (fault: Fault) => fault.kind !== 'revive' || struck.every(({ page }) => page !== fault.page);
  const faults = [
    ...crashes(draw, isLarge ? most.crashes : Math.round(share('crashes')), firstPuts, span, every),
    ...decays(draw, pairs, Math.round(share('decays')), span, every).filter(isAllowed),
    ...struck.flatMap(({ page, at }) => disaster(draw, page, at, span)),
  ];
  const healAt = span + every / 2;
  return { plan: { nodes: [storage(disk, every)], network: { delay: 1 }, faults, requests, healAt, until } };
}

/** Crashes inside handlers. Two in three interrupt a request that arrives at one of the times in `targets`, if any. */
const crashes = (draw: Draw, count: number, targets: readonly number[], span: number, every: number): Fault[] =>
  times(count, (i) => ({
    kind: 'crash',
    node: 'd1',
    at: targets.length > 0 && i % 3 > 0 ? draw.pick(targets, 'target', i) - 0.01 : draw.between(1, span, 'crash at', i),
    u: draw.chance('crash u', i),
    restartAfter: draw.between(0.01, 0.4, 'down for', i) * every,
  }));

/** Individual copies of pages decay, and some revive. */
const decays = (draw: Draw, pages: number, count: number, span: number, every: number): Fault[] =>
  times(count, (i): Fault[] => {
    const copy = draw.pick([0, 1] as const, 'decay copy', i);
    const where = { node: 'd1', copy, page: draw.integer(0, pages - 1, 'decay page', i) };
    const at = draw.between(1, span, 'decay at', i);
    const revives = at + draw.between(0, 1, 'revives after', i) * every;
    const revival: Fault[] =
      draw.chance('revives', i) < 0.3 && revives < span ? [{ kind: 'revive', at: revives, ...where }] : [];
    return [{ kind: 'decay', at, ...where }, ...revival];
  }).flat();

/** Both copies of the page decay at the same moment. Later, when it may have been put again, single copies decay. */
const disaster = (draw: Draw, page: number, at: number, span: number): Fault[] =>
  ([0, 1] as const).flatMap((copy): Fault[] => [
    { kind: 'decay', node: 'd1', at, copy, page, disaster: true },
    ...[1, 2, 3].map((nth) => {
      const later = draw.between(at, span, 'decay again', page, copy, nth);
      return { kind: 'decay', node: 'd1', at: later, copy, page } as const;
    }),
  ]);
