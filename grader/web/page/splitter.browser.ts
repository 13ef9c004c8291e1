/** The border between two panes, which can be dragged, or moved with the arrow keys. */

/** In per cent of the grid. `shell.css` keeps each pane large enough to use. */
const KEY_STEPS: Record<'width' | 'height', Record<string, number>> = {
  width: { ArrowLeft: -3, ArrowRight: 3, Home: -100, End: 100 },
  height: { ArrowUp: -5, ArrowDown: 5, Home: -100, End: 100 },
};

/**
 * Adds a splitter to the grid of panes. It sets the CSS variable `--NAME-width` or `--NAME-height`, which the browser
 * remembers. A double click or Enter restores the default.
 */
export function addSplitter(grid: HTMLElement, name: string, label: string, size: 'width' | 'height' = 'width'): void {
  const isWidth = size === 'width';
  // It covers the whole pane, so it can be measured, but only its far edge takes the pointer.
  const splitter = Object.assign(document.createElement('div'), {
    className: `splitter of-${name}`,
    role: 'separator',
    tabIndex: 0,
    ariaLabel: label,
    ariaOrientation: isWidth ? 'vertical' : 'horizontal',
  });
  const property = `--${name}-${size}`;
  const key = `lockstep-${name}-${size}`;
  const percentOf = (pixels: number) => (100 * pixels) / (isWidth ? grid.clientWidth : grid.clientHeight);
  const current = () => percentOf(isWidth ? splitter.offsetWidth : splitter.offsetHeight);
  const resize = (percent?: number) => {
    const value = percent === undefined ? '' : `${Math.max(0, percent).toFixed(1)}%`;
    grid.style.setProperty(property, value);
    withStorage((storage) => storage.setItem(key, value));
  };
  withStorage((storage) => grid.style.setProperty(property, storage.getItem(key)));
  new ResizeObserver(() => {
    splitter.ariaValueNow = current().toFixed();
  }).observe(splitter);

  splitter.addEventListener('pointerdown', (event) => {
    event.preventDefault(); // or dragging would select text
    splitter.setPointerCapture(event.pointerId);
  });
  splitter.addEventListener('pointermove', ({ pointerId, clientX, clientY }) => {
    const { left, top } = splitter.getBoundingClientRect();
    if (splitter.hasPointerCapture(pointerId)) resize(percentOf(isWidth ? clientX - left : clientY - top));
  });
  splitter.addEventListener('dblclick', () => resize());
  splitter.addEventListener('keydown', (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const step = KEY_STEPS[size][event.key];
    if (step !== undefined) resize(current() + step);
    else if (event.key === 'Enter') resize();
  });
  grid.append(splitter);
}

function withStorage(use: (storage: Storage) => void): void {
  try {
    use(localStorage);
  } catch {
    // storage is unavailable, so a size applies only to this page
  }
}
