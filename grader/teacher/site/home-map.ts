/** The home page's map of the course, as HTML. `home-map.css` puts each element where its custom properties say. */
import { chapterNumber, isAppendix } from '../../grading/loader/chapters.ts';
import { escaped } from '../../views/picture/svg-text.ts';
import { shortLab } from '../../views/reports/commands.ts';
import { layOutAcross, layOutDown, type MapLayout, type Route, routeOf, routesOf, type Station } from './course-map.ts';
import type { Handout, Listed } from './pages.ts';
import { stripTags } from './rendering.ts';
import type { Note } from './sources.ts';

export interface MapStation extends Station {
  /** HTML. */
  readonly label: string;
  /** The lesson of its lab, or else its chapter. Undefined until that is released. */
  readonly page: string | undefined;
  /** The id of its lab, if that is released. */
  readonly lab?: string;
  /** The day on which it will be released. */
  readonly release?: string | undefined;
}

/** With more steps than this, labels would be too narrow, so the map runs downwards on every screen. */
const STEPS_ACROSS_MAX = 11;

/** In characters. A longer label wraps. */
const SHARES = { min: 11, max: 18 };

const COLOURS = ['ink', 'olive', 'teal', 'violet'];

/**
 * A lab shares the station of its main chapter. If another lab has taken that, it follows it, and if the course has no
 * such chapter, it comes last. `notes`: the originals, in the course's order. `lessons`: the released ones.
 */
export function stationsOf(notes: readonly Listed<Note>[], lessons: readonly Listed<Handout>[]): MapStation[] {
  const chapters = notes.filter(({ chapter }) => !isAppendix(chapter));
  const ownStation = ({ lab, page, title }: Listed<Handout>, route?: string): MapStation => ({
    id: `lab ${lab}`,
    route,
    needs: [],
    label: title.replace(/^Lab \d+\s*[·:.–—-]\s*/, ''), // its marker has the number
    page,
    lab,
  });
  const ofChapters = chapters.flatMap(({ chapter, title, front, page, isReleased }): MapStation[] => {
    const { route, needs = [], label, release } = front;
    const [lesson, ...others] = lessons.filter((it) => it.chapters[0] === chapter);
    const station = { id: chapterNumber(chapter), route, needs, label: label === undefined ? title : escaped(label) };
    if (lesson === undefined) return [isReleased ? { ...station, page } : { ...station, page: undefined, release }];
    return [{ ...station, page: lesson.page, lab: lesson.lab }, ...others.map((it) => ownStation(it, route))];
  });
  const rest = lessons.filter((it) => !chapters.some(({ chapter }) => chapter === it.chapters[0]));
  return [...ofChapters, ...rest.map((it) => ownStation(it))];
}

/** `stations`: at least one. `home-progress.browser.ts` fills in the labs. */
export function mapMarkup(stations: readonly MapStation[]): string {
  const routes = routesOf(stations);
  const across = layOutAcross(stations, routes);
  const down = layOutDown(stations, routes);
  const fitsAcross = across.steps <= STEPS_ACROSS_MAX;
  const named = routes.filter(({ name }) => name !== undefined);
  const colourOf = (route: Route<MapStation>) => `var(--${COLOURS[named.indexOf(route) % COLOURS.length] ?? 'ink'})`;

  const items = stations.map((station) => {
    const route = routeOf(station, routes);
    const { step, lane } = across.placeOf(station);
    const onPhone = down.placeOf(station);
    const style = styleOf({
      step,
      lane,
      'down-step': onPhone.step,
      'down-lane': onPhone.lane,
      colour: colourOf(route),
    });
    return `<li ${style}>${stationMarkup(station)}</li>`;
  });
  const names = named.map((route) => {
    const { step, lane } = across.placeOf(route.stations[0]);
    return `<b ${styleOf({ step: step - 1, lane, colour: colourOf(route) })}>${escaped(route.name ?? '')}</b>`;
  });
  // Where routes share a stretch, the earlier one is on top.
  const lines = (layout: MapLayout<MapStation>, direction: Direction) =>
    [...routes].reverse().flatMap((route) => linesOf(route, layout, direction, colourOf(route)));
  const size = styleOf({
    columns: columnsOf(across, routes),
    lanes: across.lanes,
    'down-steps': down.steps,
    'down-lanes': down.lanes,
  });
  return `<div class="map${fitsAcross ? ' fits-across' : ''}" ${size}>
<div class="down" aria-hidden="true">${lines(down, 'down').join('')}</div>
<div class="across" aria-hidden="true">${fitsAcross ? [...lines(across, 'across'), ...names].join('') : ''}</div>
<ol>${items.join('\n')}</ol></div>`;
}

/** The grid's columns. A step's share of the width follows its longest text, and only a gap with a bend is wide. */
function columnsOf({ steps, placeOf }: MapLayout<MapStation>, routes: readonly Route<MapStation>[]): string {
  const texts = routes.flatMap(({ name = '', stations }) => [
    { step: placeOf(stations[0]).step - 1, length: name.length + 2 }, // with its padding
    // The label of a chapter without a lab is set smaller.
    ...stations.map((it) => ({ step: placeOf(it).step, length: stripTags(it.label).length * (it.lab ? 1 : 0.85) })),
  ]);
  const bends = routes.flatMap(({ from, into }) => [from && placeOf(from).step + 1, into && placeOf(into).step]);
  const columns = Array.from({ length: steps }, (_, step) => {
    const longest = Math.max(...texts.map((it) => (it.step === step ? it.length : 0)));
    const share = Math.round(Math.min(Math.max(longest, SHARES.min), SHARES.max));
    return `${bends.includes(step) ? 'var(--bend)' : 0} repeat(2,minmax(0,${share}fr))`;
  });
  return columns.join(' ');
}

function stationMarkup({ label, page, lab, release, route }: MapStation): string {
  const marker =
    lab === undefined
      ? '<span class="marker"></span>'
      : `<span class="marker lab" role="img" aria-label="Lab ${shortLab(lab)}">${shortLab(lab)}</span>`;
  const details = [
    route === undefined ? '' : `<small class="route">${escaped(route)}</small>`,
    lab === undefined ? '' : '<small class="standing"></small>',
    release === undefined ? '' : `<small>From ${release}</small>`,
  ];
  const content = `${marker} <span class="label"><span class="name">${label}</span> ${details.join(' ')}</span>`;
  if (page === undefined) return `<span class="station later">${content}</span>`;
  return `<a class="station" href="${page}"${lab === undefined ? '' : ` data-lab="${lab}"`}>${content}</a>`;
}

type Direction = 'across' | 'down';

/** Each step has three grid tracks: a gap for bends, and two halves that meet at its station. Lines count from 1. */
const gridLines = (step: number) => ({
  gap: 3 * step + 1,
  start: 3 * step + 2,
  middle: 3 * step + 3,
  end: 3 * step + 4,
});

function linesOf(route: Route<MapStation>, layout: MapLayout<MapStation>, direction: Direction, colour: string) {
  const { lane, first, last } = layout.trackOf(route);
  const straight = (on: number, start: number, end: number) => `<i ${styleOf({ lane: on, start, end, colour })}></i>`;
  /** In the gap before this step. */
  const bend = (step: number, from: number, to: number) => {
    const { gap, start } = gridLines(step);
    if (from === to) return straight(from, gap, start);
    const [a, b] = from < to ? [0, 1] : [1, 0];
    const path = direction === 'across' ? `M0 ${a}C.6 ${a} .4 ${b} 1 ${b}` : `M${a} 0C${a} .6 ${b} .4 ${b} 1`;
    const style = styleOf({ lane: Math.min(from, to), 'to-lane': Math.max(from, to), start: gap, end: start, colour });
    return `<span ${style}><svg viewBox="0 0 1 1" preserveAspectRatio="none"><path d="${path}"/></svg></span>`;
  };

  const from = route.from && layout.placeOf(route.from);
  const into = route.into && layout.placeOf(route.into);
  const start = from === undefined && route.name === undefined ? gridLines(first).middle : gridLines(first).start;
  const end = into === undefined ? gridLines(last).middle : gridLines(last).end;
  const lines = start < end ? [straight(lane, start, end)] : [];
  if (from !== undefined) {
    const { middle, end } = gridLines(from.step);
    lines.push(straight(from.lane, middle, end), bend(first, from.lane, lane));
  }
  if (into !== undefined) {
    const { start, middle } = gridLines(into.step);
    lines.push(bend(into.step, lane, into.lane), straight(into.lane, start, middle));
  }
  return lines;
}

function styleOf(properties: { readonly [name: string]: string | number }): string {
  const declarations = Object.entries(properties).map(([name, value]) => `--${name}:${value}`);
  return `style="${declarations.join(';')}"`;
}
