/** Reads one folder or export, and sorts its entries into attempts and the rest. */
import { statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { groupBy } from '../../../engine/base/groups.ts';
import { harmless } from '../../../engine/trace/text.ts';
import { UsageError } from '../../../grading/course/errors.ts';
import type { Manifest } from '../../../grading/course/manifest.ts';
import { ARCHIVE, type Entry, inNaturalOrder, limits, withNfcPath } from '../../../grading/work/entries.ts';
import { isHandInName, UNOPENED, wantsOf } from '../../../grading/work/versions.ts';
import { readRawTree } from '../../../student/hand-in/tree.ts';
import { quoted } from '../../../views/reports/commands.ts';
import { normalText } from '../csv.ts';
import type { Roster } from '../roster/roster.ts';
import {
  type Attempt,
  folderUpload,
  type IsUser,
  layoutOf,
  METADATA,
  type Part,
  type Platform,
  platformOf,
} from './layouts.ts';
import { isOnRoster } from './owners.ts';

/** A class may arrive in several batches, such as the export at the deadline and a folder of late uploads. */
export interface Source {
  readonly path: string;
  /** The path as the user knows it. */
  readonly shown: string;
  /** Default: what the names suggest. */
  readonly layout?: Platform | undefined;
}

/**
 * An entry that is no upload. `work`: it looks like a student's, though. `routine`: exports often have it. `dismissed`:
 * an adjustment says that it is from nobody in the class.
 */
export interface Stray {
  readonly label: string;
  readonly kind: 'work' | 'other' | 'routine' | 'dismissed';
}

/** The labels of those that a teacher should know about. */
export const skippedIn = (strays: readonly Stray[]): string[] =>
  strays.flatMap(({ label, kind }) => (kind === 'routine' || kind === 'dismissed' ? [] : harmless(label)));

export interface Batch extends Source {
  readonly platform: Platform;
  /** The folders around the whole class, outermost first. */
  readonly wrappers: readonly string[];
  readonly attempts: readonly Attempt[];
  readonly strays: readonly Stray[];
}

interface Setting {
  readonly lab: Manifest;
  /** Called only if the names alone are ambiguous. */
  readonly roster: () => Roster | undefined;
  /** The ids of the uploaders in earlier batches. */
  readonly earlier: readonly string[];
}

/** `batch`: its number, from 0. Throws a UsageError if it cannot be read, or if its layout is ambiguous. */
export async function readBatch(source: Source, batch: number, setting: Setting): Promise<Batch> {
  const { lab } = setting;
  const wants = wantsOf(lab);
  const all = await readRawTree(
    source.path,
    source.shown,
    (name, size, path) => (name === METADATA && size <= limits.packed) || wants(name, size, path),
  );
  const wrappers = wrappersIn(all, [], source, setting);
  const strays: Stray[] = [];
  const labelOf = (top: string) => (batch === 0 ? top : `batch ${batch + 1}/${top}`);
  const setAside = (top: string) => strays.push({ label: labelOf(top), kind: strayKindOf(top) });
  let entries = all;
  for (const wrapper of wrappers) {
    for (const top of byTop(entries).keys()) if (top !== wrapper) setAside(top);
    entries = below(wrapper, entries);
  }

  const platform = source.layout ?? platformOf(entries, usersIn(setting));
  if (platform === undefined)
    throw new UsageError(
      `The names in ${source.shown} look like those in a Canvas export, but may not be. If it is one, add ` +
        '--layout canvas. If each folder or archive is from a different student or group, add --layout folders.',
    );
  const layout = layoutOf(platform, entries, usersIn(setting));
  const tops = byTop(entries);
  for (const top of layout.listed ?? []) if (!tops.has(top)) tops.set(top, []);
  const attempts = new Map<string, Attempt>();
  const suffixes = suffixesOf([...tops.keys()]);
  for (const [raw, inside] of tops) {
    const top = raw.normalize('NFC');
    const own = inside.map(withNfcPath);
    const suffix = suffixes.get(raw) ?? '';
    const exported = layout.uploadOf(top);
    if (exported === undefined && !isFolder(top, own, lab)) {
      setAside(top);
      continue;
    }
    const upload = exported ?? folderUpload(top, suffix);
    // Moodle and Canvas export an attempt's files separately.
    const key = exported === undefined || platform === 'gradescope' ? raw : `/${JSON.stringify(upload.students)}`;
    const parts: [Part, ...Part[]] = [{ top, label: labelOf(top + suffix), upload, entries: own }];
    parts.push(...(attempts.get(key)?.parts ?? []));
    parts.sort((a, b) => b.upload.number - a.upload.number);
    attempts.set(key, { batch, platform: exported === undefined ? 'folders' : platform, parts });
  }
  return { ...source, platform, wrappers, attempts: [...attempts.values()], strays };
}

/** Twins are entries whose names a teacher would type in the same way. All but the first get " #2", " #3" and so on. */
function suffixesOf(tops: readonly string[]): Map<string, string> {
  const taken = new Set(tops.map(normalText));
  const seen = new Set<string>();
  const suffixes = new Map<string, string>();
  for (const top of tops) {
    if (seen.has(normalText(top))) {
      let nth = 2;
      while (taken.has(`${normalText(top)} #${nth}`)) nth++;
      taken.add(`${normalText(top)} #${nth}`);
      suffixes.set(top, ` #${nth}`);
    }
    seen.add(normalText(top));
  }
  return suffixes;
}

function usersIn({ roster }: Setting): IsUser {
  return (id) => {
    const { sheet, members = [] } = roster() ?? {};
    return sheet?.platform === 'canvas' && members.some((it) => it.platformId === id);
  };
}

function strayKindOf(top: string): Stray['kind'] {
  if (top.endsWith('.ts') || UNOPENED.test(top)) return 'work';
  return top === METADATA || /^\.[^.]/.test(top) ? 'routine' : 'other';
}

const isProgramFile = ({ path, bytes }: Entry, lab: Manifest): boolean =>
  bytes !== undefined && isHandInName(path.at(-1) ?? '', lab);

/** An archive counts too. A name that starts with a dot is a tool's folder, unless there is a program in it. */
function isFolder(top: string, own: readonly Entry[], lab: Manifest): boolean {
  if (top.startsWith('.') && !own.some((it) => isProgramFile(it, lab))) return false;
  return own.some(({ path, problem }) => path.length > 1 || problem !== undefined);
}

function byTop(entries: readonly Entry[]): Map<string, Entry[]> {
  return groupBy(inNaturalOrder(entries), ({ path }) => path[0] ?? '');
}

const below = (top: string, entries: readonly Entry[]): Entry[] =>
  entries.flatMap((it) => (it.path[0] === top && it.path[1] ? { ...it, path: it.path.slice(1) } : []));

/** A lone folder is either around the class, or is the only student's. `above`: the lone folders so far. */
function wrappersIn(entries: readonly Entry[], above: readonly string[], source: Source, setting: Setting): string[] {
  const { lab } = setting;
  const folders = [...byTop(entries)].flatMap(([top, own]) => (isFolder(top, own, lab) ? top : []));
  const [only] = folders;
  if (only === undefined || folders.length > 1 || platformOf(entries, usersIn(setting)) !== 'folders') return [];
  const inner = below(only, entries);
  const wrappers = [...above, only];
  const platform = platformOf(inner, usersIn(setting));
  if (platform === 'moodle' || platform === 'gradescope') return wrappers;
  const roster = setting.roster();
  const paths = inner.filter((it) => isProgramFile(it, lab)).map(({ path }) => path);
  const isKnown = (top: string) => {
    const upload = folderUpload(top.normalize('NFC'));
    return roster ? isOnRoster(roster, upload) : upload.students.some(({ id }) => setting.earlier.includes(id));
  };
  if (isKnown(only)) return [];
  // One archive can have a name like Canvas's by chance.
  const areSeveral = new Set(paths.map(([top]) => top)).size > 1;
  if (platform !== 'folders' && (areSeveral || (source.layout ?? roster?.sheet?.platform) === 'canvas'))
    return wrappers;
  if (source.layout === 'folders') return [];
  const owners = [...new Set(paths.flatMap(([top = '', next]) => (next === undefined ? [] : top)))];
  if (owners.some(isKnown)) return wrappers;
  if (paths.some(([top, next]) => next === undefined || (top === 'labs' && next === lab.id))) return [];
  // Packing a folder usually puts that folder into the archive, and names the archive after it.
  const isPacked = statSync(source.path).isFile();
  if (owners.length < 2) {
    const deeper = wrappersIn(inner, wrappers, source, setting);
    const isNamedAfterIt = normalText(basename(source.path).replace(ARCHIVE, '')) === normalText(only);
    return deeper.length === 0 && isPacked && isNamedAfterIt ? wrappers : deeper;
  }
  if (isPacked) return wrappers;
  const folder = join(source.shown, ...wrappers);
  throw new UsageError(
    `${folder} contains ${owners.length} programs, such as ${owners[0]} and ${owners[1]}. If they are from different ` +
      `students, pass ${quoted(folder)} instead. If they are from one student, add --layout folders.`,
  );
}
