/** Finds text on a page that cannot be read. */
import type { Page } from 'playwright-core';

/**
 * It runs in the browser. A label is one line of one visible piece of text. It is cut off if it sticks out of an
 * ancestor that clips without scrolling, or out of the shape that it is drawn on.
 */
const FIND_PROBLEMS = `(selector) => {
  const SHAPES = '.stage-memory, .stage-disk, .stage-paper, button';
  const IGNORED = '.stage-spoken, .stage-raw, .stage-leaving, script, style, title, option';
  const problems = new Set();
  const labels = [];
  const sticksOut = (box, outer, axis) => axis === 'X'
    ? box.left < outer.left - 1 || box.right > outer.right + 1
    : box.top < outer.top - 1 || box.bottom > outer.bottom + 1;
  const overlap = (a, b) =>
    Math.min(a.right, b.right) - Math.max(a.left, b.left) > 1 &&
    Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 1;

  function check(text, element, line) {
    // A line's box is higher than its letters.
    const size = parseFloat(getComputedStyle(element).fontSize);
    const spare = line.height < 2 * size ? Math.max(0, line.height - 0.8 * size) / 2 : 0;
    const box = { left: line.left, right: line.right, top: line.top + spare, bottom: line.bottom - spare };
    const seen = { ...box };
    const hangsOver = element.closest('.stage-unequal') !== null; // it has a background of its own
    const scrolls = { X: false, Y: false };
    for (let outer = element; outer !== null && outer !== document.body; outer = outer.parentElement) {
      const bounds = outer.getBoundingClientRect();
      const style = getComputedStyle(outer);
      if (bounds.width <= 1 && style.overflowX !== 'visible') return; // it is only for screen readers
      for (const axis of ['X', 'Y']) {
        const overflow = style['overflow' + axis];
        scrolls[axis] ||= overflow === 'auto' || overflow === 'scroll';
        const isLimit = overflow === 'visible' ? outer.matches(SHAPES) && !hangsOver : !scrolls[axis];
        if (isLimit && sticksOut(box, bounds, axis)) problems.add('"' + text + '" is cut off by .' + outer.className);
        const [start, end] = axis === 'X' ? ['left', 'right'] : ['top', 'bottom'];
        if (overflow === 'visible') continue;
        seen[start] = Math.max(seen[start], bounds[start]);
        seen[end] = Math.min(seen[end], bounds[end]);
      }
    }
    if (!scrolls.X && sticksOut(box, { left: 0, right: innerWidth }, 'X'))
      problems.add('"' + text + '" is off the screen');
    labels.push({ text, element, box: seen });
  }

  const roots = [...document.querySelectorAll(selector)];
  for (const root of roots) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node !== null; node = walker.nextNode()) {
      const element = node.parentElement;
      const text = node.data.trim();
      if (text === '' || element.closest(IGNORED) || !element.checkVisibility({ visibilityProperty: true })) continue;
      const range = document.createRange();
      range.selectNodeContents(node);
      for (const line of range.getClientRects()) if (line.width > 1) check(text, element, line);
    }
  }
  for (const [i, one] of labels.entries())
    for (const other of labels.slice(0, i))
      if (overlap(one.box, other.box)) problems.add('"' + one.text + '" overlaps "' + other.text + '"');

  const OBJECTS = '.stage-node > .stage-card, .stage-node > .stage-moves > *, .stage-below > :not(.stage-spoken), ' +
    '.stage-drawing > .stage-envelope:not(.is-unplaced), .stage-drawing > [data-button]';
  const objects = roots.flatMap((root) => [...root.querySelectorAll(OBJECTS)]).filter((it) => it.checkVisibility());
  const nameOf = (it) => it.innerText.replace(/\\s+/g, ' ').slice(0, 30);
  for (const [i, one] of objects.entries())
    for (const other of objects.slice(0, i))
      if (overlap(one.getBoundingClientRect(), other.getBoundingClientRect()))
        problems.add('"' + nameOf(one) + '" covers "' + nameOf(other) + '"');
  if (labels.length === 0) problems.add('There is no text in ' + selector);
  return [...problems];
}`;

/** One sentence for each label that overlaps another or is cut off. Use it with reduced motion, and no popup open. */
export const labelProblems = (page: Page, selector = '.stage-view'): Promise<string[]> =>
  page.evaluate(`document.fonts.ready.then(() => (${FIND_PROBLEMS})(${JSON.stringify(selector)}))`);
