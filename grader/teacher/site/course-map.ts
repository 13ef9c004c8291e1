/**
 * Lays out the course as a map of routes with stations. Positions are whole numbers on a grid, and every label has a
 * cell to itself, so no text is measured and none can overlap.
 */

/** What the layout needs to know about a chapter or a lab. */
export interface Station {
  readonly id: string;
  /** The name of its route. Stations without one form a route with their unnamed neighbours. */
  readonly route: string | undefined;
  /** The ids of the stations that it builds on. Those that are missing or come later are ignored. */
  readonly needs: readonly string[];
}

export interface Route<S extends Station> {
  readonly name: string | undefined;
  /** In the course's order. */
  readonly stations: readonly [S, ...S[]];
  /** The station of another route from which it branches off. Only the first route has none. */
  readonly from: S | undefined;
  /** The station of another route in which it ends. */
  readonly into: S | undefined;
}

/** `step` counts along the routes and `lane` across them, both from 0. */
export interface Place {
  readonly step: number;
  readonly lane: number;
}

/** A route keeps to its lane. It bends only just after its `from`, and just before its `into`. */
export interface Track {
  readonly lane: number;
  readonly first: number;
  readonly last: number;
}

export interface MapLayout<S extends Station> {
  readonly steps: number;
  readonly lanes: number;
  readonly placeOf: (station: S) => Place;
  /** The cells that the route has to itself. */
  readonly trackOf: (route: Route<S>) => Track;
}

/** `stations`: in the course's order. The routes are in the order of their first stations. */
export function routesOf<S extends Station>(stations: readonly S[]): Route<S>[] {
  const groups: [S, ...S[]][] = [];
  for (const [nth, station] of stations.entries()) {
    const group =
      station.route === undefined
        ? groups.find((it) => it[0].route === undefined && it.at(-1) === stations[nth - 1])
        : groups.find((it) => it[0].route === station.route);
    if (group === undefined) groups.push([station]);
    else group.push(station);
  }
  const origins = groups.map(([first]) => needsOf(first, stations).at(-1) ?? stations[stations.indexOf(first) - 1]);
  return groups.map((group, nth) => {
    const last = group.at(-1) as S; // it is not empty
    // If another route branches off at its end, it already leads somewhere.
    const into = origins.includes(last) ? undefined : stations.find((it) => needsOf(it, stations).includes(last));
    return { name: group[0].route, stations: group, from: origins[nth], into };
  });
}

const needsOf = <S extends Station>(station: S, all: readonly S[]): S[] =>
  all.slice(0, all.indexOf(station)).filter(({ id }) => station.needs.includes(id));

/**
 * For a wide page. Routes run side by side, and each station comes after all that it builds on. The step before the
 * first station of a named route is left free for its name.
 */
export function layOutAcross<S extends Station>(stations: readonly S[], routes: readonly Route<S>[]): MapLayout<S> {
  const steps = new Map<S, number>();
  const stepOf = (station: S | undefined) => (station === undefined ? -1 : (steps.get(station) ?? -1));
  for (const station of stations) {
    const route = routeOf(station, routes);
    const previous = route.stations[route.stations.indexOf(station) - 1];
    const roomForName = route.name === undefined ? 0 : 1;
    const onRoute = previous === undefined ? stepOf(route.from) + roomForName : stepOf(previous);
    steps.set(station, 1 + Math.max(onRoute, ...needsOf(station, stations).map(stepOf)));
  }
  return withLanes(routes, stepOf);
}

/** For a narrow page. Each station has a step to itself, in the course's order. */
export const layOutDown = <S extends Station>(stations: readonly S[], routes: readonly Route<S>[]): MapLayout<S> =>
  withLanes(routes, (station) => stations.indexOf(station));

export const routeOf = <S extends Station>(station: S, routes: readonly Route<S>[]): Route<S> =>
  routes.find((it) => it.stations.includes(station)) as Route<S>; // every station has one

function withLanes<S extends Station>(routes: readonly Route<S>[], stepOf: (station: S) => number): MapLayout<S> {
  // Until all routes have their tracks, lanes count from the first route's, and may be negative.
  const tracks = new Map<Route<S>, Track>();
  for (const route of routes) {
    const { stations, from, into } = route;
    const first = from === undefined ? 0 : stepOf(from) + 1;
    const last = into === undefined ? Math.max(...stations.map(stepOf)) : stepOf(into) - 1;
    const near = from === undefined ? 0 : (tracks.get(routeOf(from, routes))?.lane ?? 0);
    tracks.set(route, { first, last, lane: freeLane([...tracks.values()], first, last, near) });
  }
  const lanes = [...tracks.values()].map(({ lane }) => lane);
  const top = Math.min(0, ...lanes);
  const trackOf = (route: Route<S>): Track => {
    const track = tracks.get(route) as Track; // every route has one
    return { ...track, lane: track.lane - top };
  };
  return {
    steps: 1 + Math.max(-1, ...[...tracks.values()].map(({ last }) => last)),
    lanes: new Set(lanes).size,
    placeOf: (station) => ({ step: stepOf(station), lane: trackOf(routeOf(station, routes)).lane }),
    trackOf,
  };
}

/** The lane closest to `near` that is free from step `first` to `last`. It adds a lane only if none is. */
function freeLane(taken: readonly Track[], first: number, last: number, near: number): number {
  const lanes = [...new Set([0, ...taken.map(({ lane }) => lane)])].sort((a, b) => a - b);
  const free = lanes.filter((lane) => !taken.some((it) => it.lane === lane && it.first <= last && first <= it.last));
  const candidates = free.length > 0 ? free : [Math.max(...lanes) + 1, Math.min(...lanes) - 1];
  return candidates.reduce((best, lane) => (Math.abs(lane - near) < Math.abs(best - near) ? lane : best));
}
