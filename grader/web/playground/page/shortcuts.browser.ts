/** The keyboard shortcuts. A page may have other uses for the same keys. */
import { messageOffers, nodeOffers, type Offer } from '../moves.ts';
import { type Player, speeds } from './player.browser.ts';

export function listenForShortcuts(root: HTMLElement, player: Player, isVisible: () => boolean): void {
  addEventListener('keydown', (event) => {
    const { target } = event;
    if (!isVisible() || player.challenge !== undefined) return;
    if (!(target instanceof HTMLElement || target instanceof SVGElement)) return;
    const isMine = root.contains(target) || surrounds(target, root);
    if (!isMine || isForControl(event, target)) return;
    if (runShortcut(event, player)) event.preventDefault();
  });

  // After a click with the mouse, Space and the arrow keys should still steer the run, and not operate that control.
  let isByMouse = false;
  for (const type of ['pointerdown', 'keydown'])
    root.addEventListener(type, () => {
      isByMouse = type === 'pointerdown';
    });
  const takeFocusFrom = (control: string) => (event: Event) => {
    if (player.challenge !== undefined) return;
    const focused = document.activeElement;
    const hasFocus = event.target instanceof Node && focused?.matches(control) && focused.contains(event.target);
    if (isByMouse && hasFocus) root.focus({ preventScroll: true });
  };
  // A menu closes when it loses the focus, and a form that has gone is never submitted.
  root.addEventListener('click', takeFocusFrom('button:not(.link *, form *)'));
  root.addEventListener('change', takeFocusFrom('select'));
}

/** Whether the element is the page's body, the playground's pane, or the tab of that pane. */
function surrounds(element: Element, root: HTMLElement): boolean {
  const pane = element.role === 'tab' ? document.getElementById(element.getAttribute('aria-controls') ?? '') : element;
  return pane?.contains(root) === true;
}

/** Whether the browser, or the control that has the focus, has its own use for the key. */
function isForControl({ key, ctrlKey, metaKey, altKey }: KeyboardEvent, target: Element): boolean {
  if (ctrlKey || metaKey || altKey) return true;
  if (target.closest('input:not([type=range], [type=checkbox]), textarea, [contenteditable]')) return true;
  if (key === ' ') return target.matches('button:not([role=tab]), summary, select, [type=checkbox]');
  return key.startsWith('Arrow') && target.matches('[type=range], select');
}

/** As in `aria-keyshortcuts`. */
function ariaKeyName(key: string): string {
  if (key === ' ') return 'Space';
  return key.length === 1 ? key.toUpperCase() : key;
}

/** What can be done to the selected message, or else to the selected node. */
function offersOfSelection(player: Player): readonly Offer[] {
  const { frame } = player;
  if (frame === undefined) return [];
  const message = frame.messages.find(({ key }) => key === player.message);
  if (message !== undefined) return messageOffers(frame, message);
  const node = frame.nodes.find(({ id }) => id === player.node) ?? frame.nodes[0];
  return node === undefined ? [] : Object.values(nodeOffers(frame, node)).flat();
}

/** Returns whether the key is a shortcut. */
function runShortcut({ key, shiftKey }: KeyboardEvent, player: Player): boolean {
  const { nodes = [], messages = [] } = player.frame ?? {};
  const name = ariaKeyName(key);
  const offer = offersOfSelection(player).find((it) => it.key === name && it.moves.length > 0);
  if (offer !== undefined) player.act(...offer.moves);
  else if (name === 'Space') player.setPlaying(!player.isPlaying);
  else if (name === 'ArrowLeft' || name === 'ArrowRight')
    void player.go({ kind: name === 'ArrowLeft' ? 'back' : 'forward' });
  else if (/^[1-9]$/.test(key)) player.select(nodes[Number(key) - 1]?.id);
  else if (/^[-+=]$/.test(key)) player.setSpeed(speeds[speeds.indexOf(player.speed) + (key === '-' ? -1 : 1)]);
  else if (name === 'M') {
    const place = messages.findIndex((it) => it.key === player.message);
    const next = shiftKey ? Math.max(place, 0) - 1 : (place + 1) % messages.length;
    player.select(undefined, messages.at(next)?.key);
  } else return false;
  return true;
}
