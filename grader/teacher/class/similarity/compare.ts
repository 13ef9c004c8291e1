/**
 * Finds programs with a similar structure, for a person to review. It measures how much of a program, or of one of its
 * files, another program contains, so padding a copy or moving its code to other files does not hide it.
 */

import { addTo } from '../../../engine/base/groups.ts';
import { type Passage, type Program, passagesOf, type Sources } from './fingerprints.ts';

export interface Author extends Program {
  readonly id: string;
  /** Authors on the same team are not compared. */
  readonly team: string;
}

/** What the programs of a class are compared with, besides each other. */
export interface Background {
  /** This code is ignored. */
  readonly handedOut: Sources;
  /** If two match equally well, the first one is named. */
  readonly published: readonly Program[];
  readonly earlier: readonly Program[];
}

/** The program of `author` contains `share` (0 to 1) of the fingerprints of `source`, or of its `file`. */
export interface Match {
  readonly author: Author;
  readonly source: Program;
  readonly file: string | undefined;
  readonly share: number;
  /** Too similar to be chance. */
  readonly isNearCopy: boolean;
  /** The largest common passages: "acceptor.ts:12" in each of the two programs. */
  readonly places: readonly (readonly [string, string])[];
}

/** Each list has the near-copies first, and then the most similar. */
export interface Similarity {
  /** Within the class, one match for each pair. Their sources are authors too. */
  readonly pairs: readonly Match[];
  /** Each author's best match. */
  readonly published: readonly Match[];
  readonly earlier: readonly Match[];
  /** How much of one program another contains, over all pairs: what is normal in this class. */
  readonly median: number;
}

/** In fingerprints; a line of code has about three. Less than `SIZE_MIN` is not compared. */
const SIZE_MIN = 40;
const LARGE = 100;
/** Independent designs in solutions/ share up to 38 % of a large file, and 64 % of a small one. */
const shares = { program: 0.5, file: 0.7, nearCopy: 0.8, smallNearCopy: 0.95 };
/** A little code that more students than this have written is the obvious way to write it. */
const COINCIDENCES_MAX = 5;

/** A whole program, or one of its files, without the code that was handed out. */
interface Unit {
  readonly source: Program;
  readonly file: string | undefined;
  readonly passages: readonly Passage[];
  readonly fingerprints: ReadonlySet<number>;
}

/** `own` is the whole program of `author`. */
interface Hit extends Pick<Match, 'author' | 'share' | 'isNearCopy'> {
  readonly own: Unit;
  readonly unit: Unit;
}

export async function similarityOf(authors: readonly Author[], background: Background): Promise<Similarity> {
  const unitsOf = await unitReader(background.handedOut);
  const students: { author: Author; own: Unit; units: Unit[] }[] = [];
  /** Fingerprint → indexes into `students`. */
  const index = new Map<number, number[]>();
  for (const author of authors) {
    const [own, ...files] = await unitsOf(author);
    for (const fingerprint of own.fingerprints) addTo(index, fingerprint, students.length);
    students.push({ author, own, units: [own, ...files] });
  }
  const allShares: number[] = [];
  const hitsOn = (unit: Unit, team?: string): Hit[] => {
    const { size } = unit.fingerprints;
    if (size < SIZE_MIN) return [];
    const common = new Uint32Array(students.length);
    for (const it of unit.fingerprints)
      for (const place of index.get(it) ?? []) common[place] = (common[place] ?? 0) + 1;
    const all = students.flatMap(({ author, own }, place) =>
      author.team === team ? [] : { author, own, unit, share: (common[place] ?? 0) / size },
    );
    if (team !== undefined && unit.file === undefined) for (const { share } of all) allShares.push(share);
    const isLarge = size >= LARGE;
    const hits = all.filter(
      ({ share }) => share >= (isLarge && unit.file === undefined ? shares.program : shares.file),
    );
    const near = hits.filter(({ share }) => share >= (isLarge ? shares.nearCopy : shares.smallNearCopy));
    const isTelling = isLarge || new Set(near.map(({ author }) => author.team)).size <= COINCIDENCES_MAX;
    return hits.map((it) => ({ ...it, isNearCopy: isTelling && near.includes(it) }));
  };
  const against = async (programs: readonly Program[]) => {
    const hits: Hit[][] = [];
    for (const program of programs) hits.push((await unitsOf(program)).flatMap((unit) => hitsOn(unit)));
    return bestOf(hits.flat(), ({ author }) => author.id);
  };
  const inClass = students.flatMap(({ author, units }) => units.flatMap((unit) => hitsOn(unit, author.team)));
  const ids = new Map<Program, string>(authors.map((it) => [it, it.id]));
  return {
    pairs: bestOf(inClass, ({ author, unit }) => [author.id, ids.get(unit.source)].sort().join('\0')),
    published: await against(background.published),
    earlier: await against(background.earlier),
    median: allShares.sort((a, b) => a - b)[allShares.length >> 1] ?? 0,
  };
}

/** Returns a function that lists the whole program first, and then its files. */
async function unitReader(handedOut: Sources): Promise<(program: Program) => Promise<[Unit, ...Unit[]]>> {
  const ignored = new Set<number>();
  for (const [name, text] of handedOut)
    for (const { fingerprints } of await passagesOf(name, text)) for (const it of fingerprints) ignored.add(it);
  // Most files of an alternative or a variant are the solution's.
  const known = new Map<string, Passage[]>();
  const ownIn = async (name: string, text: string) =>
    (await passagesOf(name, text)).map((it) => ({
      ...it,
      fingerprints: it.fingerprints.filter((f) => !ignored.has(f)),
    }));
  return async (source) => {
    const unitOf = (file: string | undefined, passages: readonly Passage[]): Unit => ({
      source,
      file,
      passages,
      fingerprints: new Set(passages.flatMap((it) => it.fingerprints)),
    });
    const files: Unit[] = [];
    for (const [name, text] of source.files) {
      const passages = known.get(`${name}\0${text}`) ?? (await ownIn(name, text));
      known.set(`${name}\0${text}`, passages);
      files.push(unitOf(name, passages));
    }
    const allPassages = files.flatMap((it) => it.passages);
    return [unitOf(undefined, allPassages), ...files];
  };
}

/** For each key, the hit that explains the most code with the fewest differences. */
function bestOf(hits: readonly Hit[], keyOf: (hit: Hit) => string): Match[] {
  const evidence = ({ share, unit }: Hit) => unit.fingerprints.size * (share - 2 * (1 - share));
  const nearFirst = (a: Hit, b: Hit) => Number(b.isNearCopy) - Number(a.isNearCopy);
  const best = new Map<string, Hit>();
  for (const hit of hits.toSorted((a, b) => nearFirst(a, b) || evidence(b) - evidence(a)))
    if (!best.has(keyOf(hit))) best.set(keyOf(hit), hit);
  return [...best.values()]
    .sort((a, b) => nearFirst(a, b) || b.share - a.share)
    .map(({ own, unit, ...hit }) => ({
      ...hit,
      source: unit.source,
      file: unit.file,
      // Only a few of the pairs are shown.
      get places() {
        return placesOf(own, unit);
      },
    }));
}

function placesOf(own: Unit, other: Unit): Match['places'] {
  const largestIn = (passages: readonly Passage[], wanted: ReadonlySet<number>) =>
    passages
      .map((passage) => ({ passage, common: passage.fingerprints.filter((it) => wanted.has(it)).length }))
      .filter(({ common }) => common > 0)
      .sort((a, b) => b.common - a.common)
      .map(({ passage }) => passage);
  return largestIn(own.passages, other.fingerprints)
    .slice(0, 3)
    .map(({ place, fingerprints }) => [place, largestIn(other.passages, new Set(fingerprints))[0]?.place ?? '']);
}
