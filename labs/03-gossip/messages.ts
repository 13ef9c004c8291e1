/**
 * What the sites of lab 03 say to each other, to the application, and about themselves. Each schema is a type and a
 * check at run time. Every record is closed: an extra field is refused just like a missing one.
 */
import { record, type Static, Type, tagged } from '#course';

/** Ids, keys and sites. */
const Name = Type.String({ minLength: 1 });
const Value = Type.Union([Type.String(), Type.Null()]);
const Count = Type.Integer({ minimum: 0 });

// ── The database ────────────────────────────────────────────────────────────────────────────────────────────────────

/** When and where a value was given to a key. Ordered by `time`, then by the place of `site` in `nodes`. */
export const Stamp = record({ time: Type.Number({ minimum: 0 }), site: Name });
export type Stamp = Static<typeof Stamp>;

/** A key with its value, or (part D only) a death certificate: `value` is null, and the two optional fields are there. */
export const Entry = record({
  key: Name,
  value: Value,
  stamp: Stamp,
  /** The activation timestamp, in ms: `now()` of the site that deleted the item, or of the one that awakened this. */
  activated: Type.Optional(Type.Number({ minimum: 0 })),
  /** The retention sites, which keep it when it is dormant. */
  sites: Type.Optional(Type.Array(Name)),
});
export type Entry = Static<typeof Entry>;

// ── Messages ────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Part A. A new entry, from the site that made it. */
export const MailMessage = tagged('mail', { entry: Entry });
export type MailMessage = Static<typeof MailMessage>;

/** Begins an exchange, or (`reply`) says only that the sums differ. */
const Checksum = tagged('checksum', {
  sum: Type.String(),
  reply: Type.Boolean(),
  /** For designs that compare more than one sum: sums of parts of the database, by names of your own. */
  parts: Type.Optional(Type.Record(Type.String(), Type.String())),
});

/** Entries for the receiver to resolve; `reply`: whether the sender asks for the receiver's own in return. */
const Contents = tagged('contents', { entries: Type.Array(Entry), reply: Type.Boolean() });

/** Parts B and D. */
export const AntiEntropyMessage = Type.Union([Checksum, Contents]);
export type AntiEntropyMessage = Static<typeof AntiEntropyMessage>;

/** Hot rumours for the receiver. With `pull` it also asks for the receiver's own; these come as `rumours` with `pull` false, or not at all. */
const Rumours = tagged('rumours', { entries: Type.Array(Entry), pull: Type.Boolean() });

/** What became of each entry of a `rumours` message: `needed` says that it was news. */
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
 * Only in worlds with `cycles: 'world'`: begin one exchange now (B, D); or cycle n begins (C). The latter comes to all
 * sites at one instant; with 200 or 1,000 sites that push, only to those that have stored the update.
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
  /** In the handler of the `update` or `delete` request: it is done, durably, with this stamp. */
  tagged('updated', { id: Name, stamp: Stamp }),
  /** In the handler of the `get` request. Both null: no such item here. */
  tagged('value', { id: Name, key: Name, value: Value, stamp: Type.Union([Stamp, Type.Null()]) }),
  /** The local copy of the key has changed, durably. At the site of the update too. `value` null: a death certificate. */
  tagged('stored', { key: Name, value: Value, stamp: Stamp }),
]);
export type GossipOutput = Static<typeof GossipOutput>;

// ── Status ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/** `items`: how many items are in the local copy. */
export const MailStatus = record({ items: Count });
export type MailStatus = Static<typeof MailStatus>;

/** `sum`: the checksum of the local copy, equal at sites whose copies are equal, whatever order the entries came in. */
export const AntiEntropyStatus = record({ items: Count, sum: Type.String() });
export type AntiEntropyStatus = Static<typeof AntiEntropyStatus>;

/** `hot`: the keys of the hot rumours, in any order. */
export const RumourStatus = record({ items: Count, hot: Type.Array(Name) });
export type RumourStatus = Static<typeof RumourStatus>;

/** `certificates`: how many are active here. `dormant`: how many this site keeps after τ₁, as a retention site. */
export const CertificateStatus = record({ items: Count, sum: Type.String(), certificates: Count, dormant: Count });
export type CertificateStatus = Static<typeof CertificateStatus>;

// ── Options (the same in a whole run) ───────────────────────────────────────────────────────────────────────────────

export type Exchange = 'push' | 'pull' | 'push-pull';

export type AntiEntropyOptions = {
  readonly exchange: Exchange;
  /** What begins a cycle: a `cycle` request of the world, or a timer of the site's own, every `period` ms. */
  readonly cycles: 'world' | 'timer';
  readonly period: number;
};

export type RumourOptions = AntiEntropyOptions & {
  /** How a site loses interest in a rumour: see the handout. */
  readonly lose: { readonly feedback: boolean; readonly by: 'counter' | 'coin'; readonly k: number };
  /** How many cycles from one exchange of anti-entropy to the next; null: no exchanges. */
  readonly antiEntropy: number | null;
};

export type CertificateOptions = AntiEntropyOptions & {
  /** τ₁ in ms: a certificate is active this long after its activation. */
  readonly tau1: number;
  /** τ₂ in ms: and dormant this long after that, at its retention sites. */
  readonly tau2: number;
  /** r: how many retention sites a certificate gets (all sites, if there are fewer). */
  readonly retention: number;
};
