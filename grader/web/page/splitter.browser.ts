/** The border between two columns of panes, which can be dragged, or moved with the arrow keys. */

/** In per cent of the window's width. `shell.css` keeps each column wide enough to use. */
const KEY_STEPS: Record<string, number> = { ArrowLeft: -3, ArrowRight: 3, Home: -100, End: 100 };

/**
 * Adds a splitter to the grid of panes. It sets the CSS variable `--NAME-width`, which the browser remembers. A double
 * click or Enter restores the default.
 */
export function addSplitter(grid: HTMLElement, name: string, label: string): void {
  // It covers the whole column, so it can be measured, but only its right edge takes the pointer.
  const splitter = Object.assign(document.createElement('div'), {
    className: `splitter of-${name}`,
    role: 'separator',
    tabIndex: 0,
    ariaLabel: label,
    ariaOrientation: 'vertical',
  });
  const property = `--${name}-width`;
  const key = `lockstep-${name}-width`;
  const percentOf = (pixels: number) => (100 * pixels) / grid.clientWidth;
  const resize = (percent?: number) => {
    const width = percent === undefined ? '' : `${Math.max(0, percent).toFixed(1)}%`;
    grid.style.setProperty(property, width);
    withStorage((storage) => storage.setItem(key, width));
  };
  withStorage((storage) => grid.style.setProperty(property, storage.getItem(key)));
  new ResizeObserver(() => {
    splitter.ariaValueNow = percentOf(splitter.offsetWidth).toFixed();
  }).observe(splitter);

  splitter.addEventListener('pointerdown', (event) => {
    event.preventDefault(); // or dragging would select text
    splitter.setPointerCapture(event.pointerId);
  });
  splitter.addEventListener('pointermove', ({ pointerId, clientX }) => {
    if (splitter.hasPointerCapture(pointerId)) resize(percentOf(clientX - splitter.getBoundingClientRect().left));
  });
  splitter.addEventListener('dblclick', () => resize());
  splitter.addEventListener('keydown', (event) => {
    if (event.altKey || event.ctrlKey || event.metaKey) return;
    const step = KEY_STEPS[event.key];
    if (step !== undefined) resize(percentOf(splitter.offsetWidth) + step);
    else if (event.key === 'Enter') resize();
  });
  grid.append(splitter);
}

function withStorage(use: (storage: Storage) => void): void {
  try {
    use(localStorage);
  } catch {
    // storage is unavailable, so a width applies only to this page
  }
}
