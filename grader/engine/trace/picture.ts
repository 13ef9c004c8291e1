/**
 * A picture of state: one row of boxes for each node, like the logs in Figure 7 of the Raft paper. A picture is JSON
 * data, which `views/picture/` draws as SVG and as text. A lab exports a `DrawPicture` as `picture` from its
 * `tests/picture.ts`. No verdict depends on it.
 */
import type { Json, NodeId } from '#contract';
import type { JsonTypes, ProtocolTypes } from './facts.ts';
import type { DetailedViolation } from './violation-data.ts';

export interface Picture {
  /** How to read the boxes, in a few short sentences. A terminal replaces "dashed" with "in round brackets". */
  readonly legend: string;
  /** The headings above the boxes, such as log indices. */
  readonly columns: readonly string[];
  readonly rows: readonly PictureRow[];
}

/** A number picks from a palette, which repeats; equal numbers get equal colours. Colour is never the only cue. */
export type Colour = number | 'good' | 'bad';

export interface PictureRow {
  readonly node: NodeId;
  /** A few words next to the node's name: "leader, term 3". */
  readonly summary: string;
  /** Ignored. The pictures and the saved reports of version 1.0 may have it. */
  readonly badge?: string;
  /** The colour behind the node's name. Default: grey. */
  readonly colour?: Colour;
  /** The node stands out, as a leader or the holder of a lock does. */
  readonly isHighlighted?: boolean;
  /** Set by `RunState`, not by the lab. */
  readonly isDown?: boolean;
  readonly boxes: readonly Box[];
}

export interface Box {
  /** An index into `columns`. */
  readonly column: number;
  /** How many columns it covers. Default 1. */
  readonly span?: number;
  readonly text: string;
  /** A second, smaller line. */
  readonly detail?: string;
  /** Default: grey. */
  readonly colour?: Colour;
  /** It may still change, as an uncommitted entry may. It gets a dashed outline. */
  readonly isTentative?: boolean;
}

export type Damage = 'bad' | 'revived';

/** `boot` counts from 1. `at`: when the handler began, in µs. */
type When = { readonly boot: number; readonly at: number };

export interface StorageView {
  /** The entries of a log in its storage, starting with the first one still stored. */
  readonly log: (name: string) => readonly Json[];
  /** The index of that entry. */
  readonly first: (name: string) => number;
  readonly stored: (key: string) => Json | undefined;
  /** The keys in its storage, sorted. */
  readonly keys: () => readonly string[];
  /** The names of the logs in its storage, sorted. */
  readonly logs: () => readonly string[];
}

/** What the facts of a run say about one node so far. It never includes the program's own fields. */
export interface NodeView<T extends ProtocolTypes = JsonTypes> extends StorageView {
  readonly node: NodeId;
  readonly role: string;
  readonly options: T['options'];
  readonly isUp: boolean;
  /** The last status that it reported, even if it has crashed since; null before the first. */
  readonly status: T['status'] | null;
  /** Its storage without the lazy writes that a crash would lose. */
  readonly durable: StorageView;
  /** The last data that it put successfully on each of the two copies of each page. */
  readonly pages: ReadonlyMap<number, readonly [Json | undefined, Json | undefined]>;
  /** For each of the two copies, the pages that have gone bad since then. One that has revived may hold other data. */
  readonly damage: readonly [ReadonlyMap<number, Damage>, ReadonlyMap<number, Damage>];
  /** These four cover all boots, oldest first. */
  readonly requests: readonly (When & { readonly request: T['request'] })[];
  readonly outputs: readonly (When & { readonly value: T['output'] })[];
  readonly sent: readonly (When & { readonly to: NodeId; readonly message: T['message'] })[];
  readonly received: readonly (When & { readonly from: NodeId; readonly message: T['message'] })[];
  /** Its current boot, or its last one if it is down. */
  readonly boot: number;
}

/**
 * A pure function that must cope with any program, however wrong, and with every protocol of its lab. It returns
 * undefined to get the default picture. `violation` is that of a counterexample, and undefined in any other run. If not
 * everything fits, the picture must keep the keys or indices that it involves.
 */
// biome-ignore lint/suspicious/noExplicitAny: only the lab knows the types of its protocols
export type DrawPicture<T extends ProtocolTypes = any> = (
  nodes: readonly NodeView<T>[],
  violation?: DetailedViolation,
) => Picture | undefined;

/** A legend may explain only what its picture uses. So pictures that share one legend need the sentences of all. */
export const legendSentences = ({ legend }: Picture): string[] => legend.split(/(?<=\.) /).filter((it) => it !== '');

/** Joins the sentences that apply. */
export const legendOf = (...sentences: readonly (string | false)[]): string => sentences.filter(Boolean).join(' ');

/** A report explains only what its picture shows. Without a `violation`, one legend serves a whole run. */
export const explainsDashes = (rows: readonly PictureRow[], violation: DetailedViolation | undefined): boolean =>
  violation === undefined || rows.some(({ boxes }) => boxes.some(({ isTentative }) => isTentative));

/** Adds what dashed boxes mean to the legend, if it `explainsDashes`. */
export function withDashes(meaning: string, violation: DetailedViolation | undefined, picture: Picture): Picture {
  const dashes = explainsDashes(picture.rows, violation) && `Dashed: ${meaning}.`;
  return { ...picture, legend: legendOf(picture.legend, dashes) };
}
