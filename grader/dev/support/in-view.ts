/** What a reader sees without scrolling, for tests. */
import type { Locator } from 'playwright-core';

/** Whether the whole height of the element is on the screen, and no pane around it cuts it off. */
export const isInView = (locator: Locator): Promise<boolean> =>
  locator.evaluate((element) => {
    const { top, bottom, height } = element.getBoundingClientRect();
    for (let parent = element.parentElement; parent !== null; parent = parent.parentElement) {
      const box = parent.getBoundingClientRect();
      const clips = getComputedStyle(parent).overflowY !== 'visible';
      if (clips && (top < box.top - 1 || bottom > box.bottom + 1)) return false;
    }
    return height > 0 && top >= 0 && bottom <= innerHeight;
  });
