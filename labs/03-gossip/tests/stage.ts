/** The words on the stage. The layout of a site's storage is up to the student. */
import { asTiles, counted, type Json, type NodeView, rawDisk, type StageDescription, type StageField } from '#course';
import type { Entry, RumourMessage } from '../messages.ts';
import { type GossipTypes, isScripted } from './protocol.ts';

type Site = NodeView<GossipTypes>;
type Item = Pick<Entry, 'key' | 'value'>;

const showItem = ({ key, value }: Item): string => (value === null ? `${key} deleted` : `${key}=${value}`);

/** One entry in full, or else their number. */
function showItems([first, ...others]: readonly Item[]): string {
  if (first === undefined) return 'nothing';
  return others.length === 0 ? showItem(first) : counted(others.length + 1, 'entry', 'entries');
}

function isItem(stored: Json | undefined): stored is Item {
  const { key, value } = Object(stored);
  return typeof key === 'string' && (typeof value === 'string' || value === null);
}

/** The keys that hold an `Entry` share one field. Whatever else is stored is shown as it is. */
function onDisk(site: Site): StageField[] {
  const items = site.keys().map(site.stored).filter(isItem);
  const others = rawDisk({ ...site, keys: () => site.keys().filter((key) => !isItem(site.stored(key))) });
  return items.length === 0 ? others : [{ label: 'entries', disk: asTiles(items.map(showItem)) }, ...others];
}

function inMemory({ status }: Site): StageField[] {
  if (status === null) return [];
  const items = { label: 'items', memory: `${status.items}` };
  if ('hot' in status) return [items, { label: 'hot rumours', memory: asTiles(status.hot) }];
  if (!('dormant' in status)) return [items];
  return [
    items,
    { label: 'certificates', memory: `${status.certificates}` },
    { label: 'dormant', memory: `${status.dormant}` },
  ];
}

function feedbackWords({ entries }: Extract<RumourMessage, { type: 'feedback' }>): string {
  const [first, ...others] = entries;
  if (first !== undefined && others.length === 0) return first.needed ? `${first.key} was news` : `I knew ${first.key}`;
  return `${entries.filter(({ needed }) => needed).length} of ${entries.length} were news`;
}

function message(message: GossipTypes['message']): string | undefined {
  switch (message.type) {
    case 'mail':
      return `Mail: ${showItem(message.entry)}`;
    case 'checksum':
      return message.reply ? 'Our sums differ' : 'Same checksum?';
    case 'contents':
      return `I have ${showItems(message.entries)}${message.reply ? '. And you?' : ''}`;
    case 'rumours':
      if (message.entries.length === 0) return message.pull ? 'Any rumours?' : 'No rumours';
      return `Rumour: ${showItems(message.entries)}${message.pull ? '. And you?' : ''}`;
    case 'feedback':
      return feedbackWords(message);
    default:
      return undefined;
  }
}

function request(request: GossipTypes['request']): string | undefined {
  switch (request.type) {
    case 'update':
      return `Update ${showItem(request)}`;
    case 'get':
      return `Get ${request.key}`;
    case 'delete':
      return `Delete ${request.key}`;
    case 'cycle':
      return `Start cycle ${request.n}`;
    default:
      return undefined;
  }
}

/** Every `updated` comes with a `stored`. */
function output(output: GossipTypes['output']): string {
  if (output.type === 'updated') return '';
  if (output.type === 'stored') return output.value === null ? showItem(output) : `stored ${showItem(output)}`;
  return output.value === null ? `found no ${output.key}` : `found ${showItem(output)}`;
}

export const stage: StageDescription<GossipTypes> = {
  role({ node, status }) {
    if (isScripted(node)) return 'played by the test';
    return status !== null && 'hot' in status && status.hot.length > 0 ? 'spreading' : 'site';
  },
  fields: (site) => [...inMemory(site), ...onDisk(site)],
  message,
  request,
  output,
};
