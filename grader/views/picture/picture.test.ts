import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Picture } from '../../engine/trace/picture.ts';
import { widthOf } from '../../engine/trace/text.ts';
import { panelsFile } from '../../web/page/panels-file.ts';
import { pictureLines } from './lines.ts';
import { markupOf } from './markup.ts';
import { colourClass, pictureShape } from './svg.ts';

const logs = (length: number, detail = 'x=1'): Picture => ({
  legend: 'Logs.',
  columns: Array.from({ length }, (_, i) => `${i + 1}`),
  rows: [
    {
      node: 's1',
      summary: 'leader',
      boxes: Array.from({ length }, (_, column) => ({ column, text: '2', detail, isTentative: column > 1 })),
    },
    { node: 's2', summary: '', isDown: true, boxes: [{ column: 1, span: 2, text: 'both' }] },
  ],
});

test('as text, boxes line up under their headings', () => {
  expect(pictureLines(logs(3), { width: 60, unicode: true })).toEqual([
    '             1       2       3',
    's1  leader  [2 x=1] [2 x=1] (2 x=1)',
    's2  down            [both         ]',
    'Logs.',
  ]);
});

test.each([3, 10, 14, 40])('as text, %i columns fit in the terminal, and no box is lost', (length) => {
  const lines = pictureLines(logs(length, '→界'), { width: 60, unicode: false });
  expect(Math.max(...lines.map(widthOf))).toBeLessThanOrEqual(60);
  expect(lines.join('')).toMatch(/^[ -~]+$/);
  expect(lines.join('').match(/[[(]2/g)).toHaveLength(length);
});

test('as SVG, text is escaped, and a screen reader hears every box', () => {
  const svg = markupOf(pictureShape(logs(3, '<i>"')));
  expect(svg).not.toContain('<i>');
  expect(svg).toContain('3: 2 &#60;i&#62;&#34; (dashed). s2, down; 2: both."');
});

test('as SVG, a forged picture can add neither an element nor an attribute', () => {
  const script = { tag: 'script', attributes: [], children: ['alert(1)'] };
  const forged = JSON.parse(JSON.stringify(logs(1)));
  forged.rows[0].colour = '" onload="alert(1)';
  forged.rows[0].boxes[0].text = [script];
  expect(() => markupOf(pictureShape(forged))).not.toThrow();
  expect(markupOf(pictureShape(forged))).not.toMatch(/<script|" onload/);
});

test('in little room, the columns of a picture continue below, and no box is lost or cut', () => {
  const svg = markupOf(pictureShape(logs(40), 350));
  expect(Number(/width="(\d+)"/.exec(svg)?.[1])).toBeLessThanOrEqual(350);
  expect([svg.match(/>x=1</g)?.length, svg.match(/>both</g)?.length]).toEqual([40, 1]);
});

test('a file needs no theme and no CSS variables, and lays its panels out in a grid', async () => {
  const panels = ['(a)', '(b)', '(c)', '(d)'].map((caption) => ({ caption, picture: logs(5) }));
  const file = await panelsFile(panels, 'Four logs.');
  expect(file).not.toMatch(/light-dark|var\(|--fill/);
  expect(Number(/width="(\d+)"/.exec(file)?.[1])).toBeLessThanOrEqual(850);
  const places = [...file.matchAll(/translate\((\d+) (\d+)\)/g)];
  expect([1, 2].map((axis) => new Set(places.map((place) => place[axis])).size)).toEqual([2, 2]);
});

test('text on every colour has the contrast that WCAG AA requires, in both themes', () => {
  const css = readFileSync(new URL('../../web/page/picture.css', import.meta.url), 'utf8');
  const luminancesAfter = (selector: string) =>
    (/light-dark\(#(\w{6}), #(\w{6})\)/.exec(css.split(`${selector} {`)[1] ?? '') ?? []).slice(1).map((hex) =>
      [0.2126, 0.7152, 0.0722].reduce((sum, weight, i) => {
        const value = Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16) / 255;
        return sum + weight * (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
      }, 0.05),
    );
  const [darkInk = Number.NaN, lightInk = Number.NaN] = luminancesAfter('.state-picture');
  for (const colour of [undefined, 'good', 'bad', -3, ...Array(10).keys()] as const) {
    const [light = Number.NaN, dark = Number.NaN] = luminancesAfter(`.${colourClass(colour)}`);
    expect(Math.min(light / darkInk, lightInk / dark), String(colour)).toBeGreaterThanOrEqual(4.5);
  }
});

test('as text, a wanted node keeps its row however many there are', () => {
  const rows = Array.from({ length: 14 }, (_, i) => ({ node: `g${i}`, summary: '', boxes: [] }));
  const look = { width: 60, unicode: true, isWanted: (node: string) => node === 'g13' };
  const lines = pictureLines({ legend: '', columns: [], rows }, look);
  expect(lines.slice(-2)).toEqual(['g13', 'Not shown: g8, g9, g10, g11, g12.']);
});
