/** A node's fields as a tree that the reader can expand. It is built from elements, so a program's text stays text. */
import { type Composite, type Value, valueText } from '../../engine/trace/values.ts';

/** The width of a collapsed value. */
const BRIEF = 60;

function element<K extends keyof HTMLElementTagNameMap>(tag: K, ...children: readonly (Node | string)[]) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

/**
 * Marks what differs from `before`. `expanded` remembers the branches that the reader has opened, so pass the same Set
 * when the tree is drawn again.
 */
export function fieldTree(fields: Composite, before: Composite, expanded: Set<string>): HTMLElement {
  const tree = fieldList(fields, before, '', expanded);
  tree.className = 'fields';
  return tree;
}

function fieldList(parent: Composite, before: Value | undefined, path: string, expanded: Set<string>): HTMLElement {
  const old = new Map(typeof before === 'object' ? before.entries : []);
  const labelOf = (key: string) => (parent.kind === 'set' ? '' : `${key}: `);
  const items = parent.entries.map(([key, value]) =>
    fieldItem(labelOf(key), value, old.get(key), `${path}\n${key}`, expanded),
  );
  for (const [key] of parent.entries) old.delete(key);
  const removed = [...old].map(([key, value]) => element('li', element('del', labelOf(key), valueText(value, BRIEF))));
  return element('ul', ...items, ...removed);
}

function fieldItem(label: string, value: Value, before: Value | undefined, path: string, expanded: Set<string>) {
  const briefText = (it: Value) => (typeof it === 'string' ? it : valueText(it, BRIEF));
  const line = element('span', label);
  if (JSON.stringify(value) === JSON.stringify(before)) line.append(briefText(value));
  else {
    line.className = 'changed';
    if (before !== undefined && briefText(before) !== briefText(value))
      line.append(element('del', briefText(before)), ' → ');
    line.append(element('ins', briefText(value)));
  }
  if (typeof value === 'string' || value.entries.length === 0) return element('li', line);

  const summary = element('summary', line);
  const branch = element('details', summary);
  const fill = () => {
    if (branch.children.length === 1) branch.append(fieldList(value, before, path, expanded));
  };
  branch.open = expanded.has(path);
  if (branch.open) fill();
  // Not on `toggle`, which comes later: the tree may have been drawn again by then.
  summary.addEventListener('click', () => {
    fill();
    if (!expanded.delete(path)) expanded.add(path);
  });
  return element('li', branch);
}
