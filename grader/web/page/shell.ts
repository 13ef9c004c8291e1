/** Writes a page's header and tabbed panes. Without JavaScript there are no tabs, and the first pane fills the page. */

export interface Pane {
  /** The pane's element has the id `pane-ID`. */
  readonly id: string;
  readonly title: string;
  /** Text is on the left, and what it talks about is on the right. A narrow window shows one side at a time. */
  readonly side: 'left' | 'right';
  /** HTML. Default: the page's script fills the pane. */
  readonly content?: string;
}

/** `heading`: HTML for the start of the bar. A script may add buttons to the element `#tools`. */
export function shellOf(heading: string, panes: readonly Pane[]): string {
  const hasTabs = panes.length > 1;
  const tabOf = ({ id, title }: Pane) =>
    `<button type="button" role="tab" id="tab-${id}" aria-controls="pane-${id}">${title}</button>`;
  const paneOf = (pane: Pane) => {
    const { id, side, content = '' } = pane;
    const role = hasTabs ? ` role="tabpanel" aria-labelledby="tab-${id}" tabindex="0"` : '';
    return `<div class="pane ${side}" id="pane-${id}"${role}${pane === panes[0] ? '' : ' hidden'}>${content}</div>`;
  };
  const sides = (['left', 'right'] as const).flatMap((side) => {
    const own = panes.filter((it) => it.side === side);
    const tabs = `<div class="tabs ${side}" role="tablist" hidden>${own.map(tabOf).join('')}</div>`;
    return own.length === 0 ? [] : `${hasTabs ? tabs : ''}${own.map(paneOf).join('\n')}`;
  });
  return `<div class="shell">
<header class="bar">${heading}<div id="tools"></div><button type="button" id="theme" hidden>Dark theme</button></header>
<main class="panes">${sides.join('\n')}</main>
</div>`;
}
