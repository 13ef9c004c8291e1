import fc from 'fast-check';
import { expect, test } from 'vitest';
import { courseRoot } from '../../grading/loader/root.ts';
import { layOutAcross, layOutDown, routeOf, routesOf, type Station } from './course-map.ts';
import { stationsOf } from './home-map.ts';
import { chaptersIn, readNotes } from './sources.ts';

const notes = chaptersIn(courseRoot).flatMap((chapter) => readNotes(courseRoot, chapter, []).slice(0, 1));
const ours = stationsOf(
  notes.map((note) => ({ ...note, title: note.chapter, isReleased: true })),
  [],
);

const ownStation = (id: string) =>
  fc.record({
    id: fc.constant(id),
    route: fc.constantFrom(undefined, 'Consensus', 'Mine'),
    needs: fc.subarray([...ours.map((it) => it.id), '11', '12', '13']),
  });

/** Any of our chapters and a teacher's own, in any order. */
const courses = fc
  .tuple(...['11', '12', '13'].map(ownStation))
  .chain((own) => fc.shuffledSubarray<Station>([...ours, ...own], { minLength: 1 }));

test('our chapters build only on earlier ones, and fit into four lanes', () => {
  for (const [nth, { id, needs }] of ours.entries())
    expect(
      ours.slice(0, nth).map((it) => it.id),
      id,
    ).toEqual(expect.arrayContaining([...needs]));
  const routes = routesOf(ours);
  expect(routes.map(({ name, from, into }) => [from?.id, name, into?.id])).toEqual([
    [undefined, undefined, undefined],
    ['00', 'Storage', undefined],
    ['00', 'Order', undefined],
    ['00', 'Transactions', '10'],
    ['00b', 'Consensus', undefined],
    ['06', 'Going further', undefined],
  ]);
  expect(layOutAcross(ours, routes)).toMatchObject({ lanes: 4, steps: 10 });
});

test.each([layOutAcross, layOutDown])('%o gives each route its own cells, and keeps prerequisites first', (layOut) => {
  const property = fc.property(courses, (stations) => {
    const routes = routesOf(stations);
    const { steps, lanes, placeOf, trackOf } = layOut(stations, routes);
    const cells = routes.flatMap((route) => {
      const { lane, first, last } = trackOf(route);
      expect(lane >= 0 && lane < lanes && first >= 0 && last < steps).toBe(true);
      const own = route.stations.map((it) => placeOf(it).step);
      const roomForName = layOut === layOutAcross && route.name !== undefined ? 1 : 0;
      expect(own.every((step, nth) => step > (own[nth - 1] ?? first + roomForName - 1) && step <= last)).toBe(true);
      return Array.from({ length: last - first + 1 }, (_, nth) => `${lane} ${first + nth}`);
    });
    expect(new Set(cells).size).toBe(cells.length);
    for (const [nth, station] of stations.entries()) {
      expect(placeOf(station).lane).toBe(trackOf(routeOf(station, routes)).lane);
      for (const needed of stations.slice(0, nth).filter(({ id }) => station.needs.includes(id)))
        expect(placeOf(needed).step).toBeLessThan(placeOf(station).step);
    }
    expect(routes.filter(({ from }) => from === undefined)).toEqual([routes[0]]);
  });
  fc.assert(property);
});
