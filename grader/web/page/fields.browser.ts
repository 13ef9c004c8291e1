/** A node's fields as a tree that the reader can expand. It is built from elements, so a program's text stays text. */
import { type Composite, type Value, valueText } from '../../engine/trace/values.ts';

/** The width of a collapsed value. */
const BRIEF = 60;

function element<K extends keyof HTMLElementTagNameMap>(tag: K, ...children: readonly (Node | string)[]) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/** A listener for clicks on text. Selecting that text also ends with a click, which must not count. */
export const unlessSelecting = (act: () => void) => () => {
  if (getSelection()?.isCollapsed !== false) act();
};

/** The event that last changed the value at this path, and how to go there. Undefined if it is not known. */
type OriginOf = (path: readonly string[]) => { readonly event: number; readonly go: () => void } | undefined;

interface Tree {
  readonly expanded: Set<string>;
  readonly originOf: OriginOf | undefined;
}

/**
 * Marks what differs from `before`. `expanded` remembers the branches that the reader has opened, so pass the same Set
 * when the tree is drawn again.
 */
export function fieldTree(
  fields: Composite,
  before: Composite,
  expanded: Set<string>,
  originOf?: OriginOf,
): HTMLElement {
  const list = fieldList(fields, before, [], { expanded, originOf });
  list.className = 'fields';
  return list;
}

function fieldList(parent: Composite, before: Value | undefined, path: readonly string[], tree: Tree): HTMLElement {
  const old = new Map(typeof before === 'object' ? before.entries : []);
  const labelOf = (key: string) => (parent.kind === 'set' ? '' : `${key}: `);
  const items = parent.entries.map(([key, value]) =>
    fieldItem(labelOf(key), value, old.get(key), [...path, key], tree),
  );
  for (const [key] of parent.entries) old.delete(key);
  const removed = [...old].map(([key, value]) => element('li', element('del', labelOf(key), valueText(value, BRIEF))));
  return element('ul', ...items, ...removed);
}

function originButton({ event, go }: NonNullable<ReturnType<OriginOf>>, path: readonly string[]): HTMLElement {
  const title = `${path.join('.')} last changed in #${event}`;
  const button = Object.assign(element('button', `#${event}`), { type: 'button', className: 'link origin', title });
  button.ariaLabel = title;
  button.addEventListener('click', go);
  return button;
}

function fieldItem(label: string, value: Value, before: Value | undefined, path: readonly string[], tree: Tree) {
  const briefText = (it: Value) => (typeof it === 'string' ? it : valueText(it, BRIEF));
  const line = element('span', label);
  if (JSON.stringify(value) === JSON.stringify(before)) line.append(briefText(value));
  else {
    line.className = 'changed';
    if (before !== undefined && briefText(before) !== briefText(value))
      line.append(element('del', briefText(before)), ' → ');
    line.append(element('ins', briefText(value)));
  }
  const origin = tree.originOf?.(path);
  const link = origin === undefined ? [] : [originButton(origin, path)];
  if (typeof value === 'string' || value.entries.length === 0) {
    // A click on a value with parts expands it instead.
    if (origin !== undefined) {
      line.classList.add('has-origin');
      line.addEventListener('click', unlessSelecting(origin.go));
    }
    return element('li', ...link, line);
  }

  const { expanded } = tree;
  const key = path.join('\n');
  const summary = element('summary', line);
  const branch = element('details', summary);
  const fill = () => {
    if (branch.children.length === 1) branch.append(fieldList(value, before, path, tree));
  };
  branch.open = expanded.has(key);
  if (branch.open) fill();
  // Not on `toggle`, which comes later: the tree may have been drawn again by then.
  summary.addEventListener('click', () => {
    fill();
    if (!expanded.delete(key)) expanded.add(key);
  });
  return element('li', ...link, branch);
}
