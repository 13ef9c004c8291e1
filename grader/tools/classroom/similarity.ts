/**
 * Finds programs with a similar structure, for a person to review. Dolos compares fingerprints of their syntax trees
 * (winnowing; Schleimer, Wilkerson and Aiken 2003), so names, types, comments and layout are ignored. So is the code of
 * the skeleton.
 */
import { File, type FileEntry, FingerprintIndex, Region, TokenizedFile } from '@dodona/dolos-core';
import type { AnyNode } from 'acorn';
import { childrenOf, placeOf, readSource } from '#grading';
import { hang } from '#views';

/** File name → text. */
type Sources = Iterable<readonly [name: string, text: string]>;

export interface Author {
  readonly name: string;
  /** Authors on the same team are not compared. */
  readonly team: string;
  readonly files: Sources;
}

export interface Likeness {
  readonly names: readonly [string, string];
  /** The fraction (0 to 1) of fingerprints in common: out of those of both programs, or of the solution's file. */
  readonly share: number;
  /** The longest common passages: "acceptor.ts:12–40" in each of the two programs. */
  readonly places: readonly (readonly [string, string])[];
}

export interface Similarity {
  /** Most similar first. */
  readonly pairs: readonly Likeness[];
  /** How many more pairs reach `PAIR_MIN`. */
  readonly more: number;
  /** Over all pairs: what is normal in this class. */
  readonly median: number;
  /** A student and one of the solution's files. */
  readonly solution: readonly Likeness[];
}

/** In tokens: the length of a fingerprint, and the window from which one fingerprint is selected. */
const [KGRAM, WINDOW] = [20, 8];
/** With fewer fingerprints of its own, a program resembles many others by chance. */
const FINGERPRINTS_MIN = 25;
const TOKENS_MAX = 40_000;
const [PAIR_MIN, PAIRS_MAX, SOLUTION_MIN] = [0.5, 50, 0.8];

interface Tokens {
  readonly file: TokenizedFile;
  /** For each token. */
  readonly names: readonly string[];
  readonly lines: readonly number[];
}

const unseen = /^(BlockStatement|ParenthesizedExpression|ExpressionStatement|ExportNamedDeclaration|Program)$/;

/**
 * A file that is not valid TypeScript has no tokens. `regions`: shared by all, since a token's region is its index in
 * the list.
 */
async function tokensOf(sources: Sources, regions: Region[]): Promise<Tokens> {
  const [tokens, names, lines]: [string[], string[], number[]] = [[], [], []];
  for (const [name, text] of sources) {
    const read = await readSource(name, text);
    if (read.kind !== 'read') continue;
    const waiting: AnyNode[] = [read.source.ast];
    for (let node = waiting.pop(); node !== undefined && tokens.length < TOKENS_MAX; node = waiting.pop()) {
      if (node.type === 'ImportDeclaration' || (node.type === 'ExportNamedDeclaration' && !node.declaration)) continue;
      for (const child of childrenOf(node).reverse()) waiting.push(child);
      if (unseen.test(node.type)) continue;
      regions[tokens.length] ??= new Region(tokens.length, 0, tokens.length, 0);
      tokens.push('operator' in node ? node.operator : node.type);
      names.push(name);
      lines.push(placeOf(read.source, node.start).line);
    }
  }
  return { file: new TokenizedFile(new File('', ''), tokens, regions), names, lines };
}

export async function similarityOf(
  authors: readonly Author[],
  skeleton: Sources,
  solution: Sources,
): Promise<Similarity> {
  const index = new FingerprintIndex(KGRAM, WINDOW);
  const regions: Region[] = [];
  type Known = Tokens & Pick<Author, 'name' | 'team'> & Pick<FileEntry, 'shared'>;
  const add = async (all: readonly Author[]) => {
    const known: Known[] = [];
    for (const { name, team, files } of all) {
      const tokens = await tokensOf(files, regions);
      index.addFiles([tokens.file]);
      const { shared } = index.entries().at(-1) as FileEntry; // it has just been added
      known.push({ ...tokens, name, team, shared });
    }
    return known;
  };
  const added = [
    await add(authors),
    await add([...solution].map((file) => ({ name: `the solution's ${file[0]}`, team: '', files: [file] }))),
  ];
  index.addIgnoredFile((await tokensOf(skeleton, regions)).file); // must be last: it has no effect on files added later
  const [students = [], ours = []] = added.map((all) => all.filter(({ shared }) => shared.size >= FINGERPRINTS_MIN));
  const common = (a: Known, b: Known) => [...a.shared].filter((it) => b.shared.has(it)).length;
  const likeness = ({ a, b, share }: { a: Known; b: Known; share: number }): Likeness => {
    const fragments = index.getPair(a.file, b.file).buildFragments();
    const longest = fragments.sort((one, other) => other.pairs.length - one.pairs.length).slice(0, 3);
    return {
      names: [a.name, b.name],
      share,
      places: longest.map((it) => [span(a, it.leftSelection), span(b, it.rightSelection)]),
    };
  };
  // The library's own score depends on which of two programs comes first (findings/dolos-ignored-code.sh).
  const pairs = students
    .flatMap((a, place) => students.slice(place + 1).flatMap((b) => (a.team === b.team ? [] : { a, b })))
    .map(({ a, b }) => ({ a, b, share: (2 * common(a, b)) / (a.shared.size + b.shared.size) }))
    .sort((one, other) => other.share - one.share);
  const alike = pairs.filter(({ share }) => share >= PAIR_MIN);
  const copies = students.flatMap((a) => ours.map((b) => ({ a, b, share: common(a, b) / b.shared.size })));
  return {
    pairs: alike.slice(0, PAIRS_MAX).map(likeness),
    more: Math.max(0, alike.length - PAIRS_MAX),
    median: pairs[pairs.length >> 1]?.share ?? 0,
    solution: copies
      .filter(({ share }) => share >= SOLUTION_MIN)
      .map(({ a, b, share }) => ({ names: [a.name, b.name], share, places: [] })),
  };
}

/** If a passage continues into the next file, only its start is shown. */
function span({ names, lines }: Tokens, { startRow: from, endRow: to }: Region): string {
  return `${names[from]}:${lines[from]}–${names[to] === names[from] ? lines[to] : 'end'}`;
}

export function similarityText({ pairs, more, median, solution }: Similarity): string {
  const percent = (share: number) => `${Math.round(100 * share)} %`;
  const entry = ({ names, share, places }: Likeness) => [
    ...hang(`${percent(share).padStart(7)}  `, names.join(' and '), 80),
    ...places.map((both) => `           ${both.join(' and ')}`),
  ];
  const section = (title: string, all: readonly Likeness[]) => [
    '',
    ...hang('', title, 80),
    ...(all.length === 0 ? ['  None.'] : all.flatMap(entry)),
  ];
  const lines = [
    ...hang(
      '',
      'These are leads to review, not verdicts. Correct programs for a short protocol are naturally similar, and ' +
        'this comparison does not detect rewritten code. Names, types, comments, layout and the skeleton are ignored.',
      80,
    ),
    ...section(
      `Programs that share ${percent(PAIR_MIN)} or more. The median of all pairs is ${percent(median)}.`,
      pairs,
    ),
    ...(more === 0 ? [] : [`  … and ${more} more.`]),
    ...section(`Programs that contain ${percent(SOLUTION_MIN)} or more of a solution file.`, solution),
  ];
  return `${lines.join('\n')}\n`;
}
