/** The Files menu. */
import { html, nothing, render } from 'lit-html';

export interface MenuItem {
  readonly label: string;
  readonly act: () => unknown;
}

export interface MenuGroup {
  readonly heading?: string;
  readonly items: readonly MenuItem[];
}

/** `at`: ms since 1970. */
export const formatDateTime = (at: number): string =>
  new Date(at).toLocaleString(undefined, { dateStyle: 'medium', timeStyle: 'short' });

/** A button and its menu. `groups` is called whenever the menu opens, and groups without items are left out. */
export function filesMenu(groups: () => readonly MenuGroup[]) {
  const menu = Object.assign(document.createElement('div'), { id: 'files-menu', popover: 'auto' });
  const buttonOf = ({ label, act }: MenuItem) => {
    const choose = () => {
      menu.hidePopover(); // first, so that a dialog can give the focus back to the menu's button
      act();
    };
    return html`<button type="button" @click=${choose}>${label}</button>`;
  };
  const groupOf = ({ heading, items }: MenuGroup) =>
    items.length === 0 ? nothing : html`${heading && html`<p>${heading}</p>`}${items.map(buttonOf)}`;
  menu.addEventListener('beforetoggle', ({ newState }) => {
    if (newState === 'open') render(groups().map(groupOf), menu);
  });
  return html`<button type="button" popovertarget="files-menu">Files</button>${menu}`;
}
