/**
 * The messages, requests, outputs and statuses of lab 03. Each schema is both a type and a run-time check. Every record
 * is closed: an extra field is rejected, just like a missing one.
 */
import { record, type Static, Type, tagged } from '#schemas';

/** Ids, keys and sites. */
const Name = Type.String({ minLength: 1 });
const Value = Type.Union([Type.String(), Type.Null()]);
const Count = Type.Integer({ minimum: 0 });

// ── The database ────────────────────────────────────────────────────────────────────────────────────────────────────

/**
 * When and where a key was assigned a value. Ordered by `time`, then by the position of `site` in `nodes`. A new stamp
 * must be later than the one that it replaces. Unlike the paper's Now[], `now()` can lag, or read the same twice.
 */
export const Stamp = record({ time: Type.Number({ minimum: 0 }), site: Name });
export type Stamp = Static<typeof Stamp>;

/** A key with its value or, in part D, a death certificate, which has a null `value` and both optional fields. */
export const Entry = record({
  key: Name,
  value: Value,
  stamp: Stamp,
  /** The activation timestamp, in ms: `now()` at the site that deleted the item or awakened the certificate. */
  activated: Type.Optional(Type.Number({ minimum: 0 })),
  /** The retention sites, which keep the certificate while it is dormant. */
  sites: Type.Optional(Type.Array(Name)),
});
export type Entry = Static<typeof Entry>;

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Part A. A new entry, from the site that made it. */
export const MailMessage = tagged('mail', { entry: Entry });
export type MailMessage = Static<typeof MailMessage>;

/** Starts an exchange or, with `reply`, reports that the sums differ. */
const Checksum = tagged('checksum', {
  sum: Type.String(),
  reply: Type.Boolean(),
  /** For designs that compare more than one sum: sums of parts of the database, under names that you choose. */
  parts: Type.Optional(Type.Record(Type.String(), Type.String())),
});

/** Entries for the receiver to merge. `reply` requests the receiver's entries in return. */
const Contents = tagged('contents', { entries: Type.Array(Entry), reply: Type.Boolean() });

/** Parts B and D. */
export const AntiEntropyMessage = Type.Union([Checksum, Contents]);
export type AntiEntropyMessage = Static<typeof AntiEntropyMessage>;

/**
 * Hot rumours for the receiver. `pull` also requests the receiver's hot rumours, which come back (if there are any) as
 * `rumours` with `pull: false`.
 */
const Rumours = tagged('rumours', { entries: Type.Array(Entry), pull: Type.Boolean() });

/** An answer for each entry of a `rumours` message. `needed` means that the entry was news. */
const Feedback = tagged('feedback', {
  entries: Type.Array(record({ key: Name, stamp: Stamp, needed: Type.Boolean() })),
});

/** Part C. */
export const RumourMessage = Type.Union([Rumours, Feedback, Checksum, Contents]);
export type RumourMessage = Static<typeof RumourMessage>;

// ── Requests ────────────────────────────────────────────────────────────────────────────────────────────────────────

const Update = tagged('update', { id: Name, key: Name, value: Type.String() });
const Get = tagged('get', { id: Name, key: Name });
const Delete = tagged('delete', { id: Name, key: Name });
/**
 * Only in worlds with `cycles: 'world'`. In parts B and D: start one exchange now. In part C: cycle n starts, at the
 * same instant at all sites. In push with 200 or 1,000 sites, only those that have stored the update receive it.
 */
const Cycle = tagged('cycle', { n: Type.Integer({ minimum: 1 }) });

export const GossipRequest = Type.Union([Update, Get, Delete, Cycle]);
export type CertificateRequest = Static<typeof GossipRequest>;
/** Only part D deletes, and part A has no cycles. */
export type AntiEntropyRequest = Exclude<CertificateRequest, { type: 'delete' }>;
export type RumourRequest = AntiEntropyRequest;
export type MailRequest = Exclude<AntiEntropyRequest, { type: 'cycle' }>;

// ── Outputs ─────────────────────────────────────────────────────────────────────────────────────────────────────────

export const GossipOutput = Type.Union([
  /** Output from the handler of `update` or `delete`: the operation is complete and durable, with this stamp. */
  tagged('updated', { id: Name, stamp: Stamp }),
  /** Output from the handler of `get`. `value` and `stamp` are both null if this site has no such item. */
  tagged('value', { id: Name, key: Name, value: Value, stamp: Type.Union([Stamp, Type.Null()]) }),
  /**
   * The local copy of the key has changed durably. The site that made the update outputs this too. A null `value` is a
   * death certificate.
   */
  tagged('stored', { key: Name, value: Value, stamp: Stamp }),
]);
export type GossipOutput = Static<typeof GossipOutput>;

// ── Status ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/** `items`: how many items are in the local copy. */
export const MailStatus = record({ items: Count });
export type MailStatus = Static<typeof MailStatus>;

/** `sum`: the checksum of the local copy. Equal copies have equal sums, whatever order their entries arrived in. */
export const AntiEntropyStatus = record({ items: Count, sum: Type.String() });
export type AntiEntropyStatus = Static<typeof AntiEntropyStatus>;

/** `hot`: the keys of the hot rumours, in any order. */
export const RumourStatus = record({ items: Count, hot: Type.Array(Name) });
export type RumourStatus = Static<typeof RumourStatus>;

/** `certificates`: how many are active here. `dormant`: how many this site keeps after τ₁, as a retention site. */
export const CertificateStatus = record({ items: Count, sum: Type.String(), certificates: Count, dormant: Count });
export type CertificateStatus = Static<typeof CertificateStatus>;

// ── Options (constant throughout a run) ─────────────────────────────────────────────────────────────────────────────

export type Exchange = 'push' | 'pull' | 'push-pull';

export type AntiEntropyOptions = {
  readonly exchange: Exchange;
  /** What starts a cycle: a `cycle` request from the world, or the site's own timer, every `period` ms. */
  readonly cycles: 'world' | 'timer';
  readonly period: number;
};

export type RumourOptions = AntiEntropyOptions & {
  /** How a site loses interest in a rumour: see the handout. A useful contact resets the counter, even in push. */
  readonly lose: { readonly feedback: boolean; readonly by: 'counter' | 'coin'; readonly k: number };
  /** The number of cycles from one anti-entropy exchange to the next, or null for no exchanges. */
  readonly antiEntropy: number | null;
};

export type CertificateOptions = AntiEntropyOptions & {
  /** τ₁ in ms: how long a certificate is active after its activation. */
  readonly tau1: number;
  /** τ₂ in ms: how long it then stays dormant at its retention sites. */
  readonly tau2: number;
  /** r: how many retention sites a certificate has (all sites, if there are fewer). */
  readonly retention: number;
};
