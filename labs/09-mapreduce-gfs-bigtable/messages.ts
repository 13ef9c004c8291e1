/**
 * The messages, requests, outputs, options and statuses of lab 09. Each schema is both a type and a run-time check.
 * Every object is closed: an extra field is rejected, just like a missing one. Times are in ms.
 */
import { record, type Static, Type, tagged } from '#schemas';

const Name = Type.String({ minLength: 1 });
const Names = Type.Array(Name);
const Count = Type.Integer({ minimum: 0 });
/** A reading of `now()`. The reply carries it back unchanged. */
const Time = Type.Number();

/** Picks one member of a union: `Of<GfsMessage, 'lease'>`. */
export type Of<Union, Tag> = Extract<Union, { type: Tag }>;

// ── The file system of parts A and C (`tests/services.ts`) ──────────────────────────────────────────────────────────

/** A key and a value, or a column and its value. */
const Pair = Type.Tuple([Type.String(), Type.String()]);
export type Pair = Static<typeof Pair>;

/** One change to a row. A deletion hides all columns of its row that were put with a lower `seq`. */
const Entry = Type.Union([
  tagged('put', { row: Type.String(), column: Type.String(), value: Type.String(), seq: Count }),
  tagged('delete', { row: Type.String(), seq: Count }),
]);
export type Entry = Static<typeof Entry>;

/** What a tablet consists of. Only your program reads it, so the meaning of the fields is a suggestion. */
const Manifest = tagged('manifest', {
  /** The names of its SSTables. */
  tables: Names,
  /** The name of its commit log, and how many of the log's entries the SSTables cover: the redo point. */
  log: Name,
  redo: Count,
  /** At least the highest sequence number that was used before the redo point, or is in the tables of `split`. */
  seq: Count,
  /** Part D: the rows from `row` on belong to a second tablet, which starts with these SSTables. */
  split: Type.Optional(record({ row: Type.String(), tables: Names })),
});
export type Manifest = Static<typeof Manifest>;

const FileRecord = Type.Union([Pair, Entry, Manifest]);
export type FileRecord = Static<typeof FileRecord>;
const FileRecords = Type.Array(FileRecord);

/** `id` is any string: the reply carries it back. A file's directory is its name up to the first slash. */
const call = { id: Type.String(), file: Name };
/** The directory's fence refuses a change whose `generation` is too low. Part A has no fences, so leave it out. */
const change = { ...call, generation: Type.Optional(Count) };

const fileMessages = [
  /** Adds records to the end of a file, all or none. It creates the file if necessary, even without records. */
  tagged('append', { ...change, records: FileRecords }),
  /** Creates a file that can never be appended to, such as an SSTable. */
  tagged('create', { ...change, records: FileRecords }),
  /** Moves a file in one atomic step, replacing any file named `to`. Both directories' fences apply. */
  tagged('rename', { ...change, to: Name }),
  tagged('remove', change),
  /** Reads a file, skipping its first `from` records. */
  tagged('read', { ...call, from: Type.Optional(Count) }),
  /** Lists the full names in the directory `file`, sorted. */
  tagged('list', call),
  /** From now on, the directory `file` refuses changes and fences with a lower generation. Reads are never refused. */
  tagged('fence', { ...call, generation: Count }),
  /** The answer to each of the above. After an error, nothing has changed. */
  tagged('reply', {
    ...call,
    error: Type.Union([
      Type.Null(),
      Type.Literal('fenced'),
      Type.Literal('missing'),
      Type.Literal('exists'),
      Type.Literal('too-large'),
    ]),
    records: FileRecords,
    files: Names,
  }),
] as const;
export type FileMessage = Static<(typeof fileMessages)[number]>;

/** The file system tells the tests what has changed. */
export const FileChange = Type.Union([
  tagged('appended', { file: Name, records: FileRecords }),
  tagged('created', { file: Name, records: FileRecords }),
  tagged('renamed', { file: Name, to: Name }),
  tagged('removed', { file: Name }),
]);
export type FileChange = Static<typeof FileChange>;

// ── A. MapReduce ────────────────────────────────────────────────────────────────────────────────────────────────────

/** The tasks of each phase are numbered from 0. */
const Task = record({ phase: Type.Union([Type.Literal('map'), Type.Literal('reduce')]), index: Count });
export type Task = Static<typeof Task>;

export const JobMessage = Type.Union([
  /** Worker → coordinator: its task, the maps whose output it has, and the reduces that it has committed. */
  tagged('heartbeat', {
    running: Type.Union([Task, Type.Null()]),
    maps: Type.Array(Count),
    reduces: Type.Array(Count),
  }),
  /** Coordinator → worker. For a reduce task, `sources[m]` has the output of map m. */
  tagged('assign', { task: Task, sources: Names }),
  /** Worker → worker: send me the part of this map's output that belongs to this reduce task. */
  tagged('fetch', { map: Count, reduce: Count }),
  tagged('part', { map: Count, reduce: Count, pairs: Type.Array(Pair) }),
  /** Optional, to a worker or to the coordinator: `source` does not have the output of this map. */
  tagged('missing', { map: Count, source: Name }),
  ...fileMessages,
]);
export type JobMessage = Static<typeof JobMessage>;

export interface JobOptions {
  readonly coordinator: string;
  readonly workers: readonly string[];
  readonly fileSystem: string;
  /** M and R: the number of tasks in each phase. */
  readonly maps: number;
  readonly reduces: number;
  /** Reduce task r commits the file `${output}/${r}`. Put temporary files in any other directory. */
  readonly output: string;
  /** The most records that one message to the file system may carry. */
  readonly blockSize: number;
  /** Whether the coordinator starts backup tasks. */
  readonly backups: boolean;
  readonly period: number;
  /** How long to wait for a silent node before giving up on it. */
  readonly timeout: number;
}

/** A worker outputs these to run the user's functions, which takes time … */
export const WorkerOutput = Type.Union([
  tagged('map', { index: Count }),
  tagged('reduce', {
    index: Count,
    groups: Type.Array(record({ key: Type.String(), values: Type.Array(Type.String()) })),
  }),
]);
export type WorkerOutput = Static<typeof WorkerOutput>;

/** … and the results arrive as requests. `parts[r]` is for reduce task r. No two executions have the same number. */
export const WorkerRequest = Type.Union([
  tagged('mapped', { index: Count, execution: Count, parts: Type.Array(Type.Array(Pair)) }),
  tagged('reduced', { index: Count, execution: Count, records: Type.Array(Pair) }),
]);
export type WorkerRequest = Static<typeof WorkerRequest>;

export const CoordinatorOutput = tagged('finished', {});
export type CoordinatorOutput = Static<typeof CoordinatorOutput>;

// ── B. GFS ──────────────────────────────────────────────────────────────────────────────────────────────────────────

/** Ids are unique, but two records may have the same data. */
const ChunkRecord = record({ id: Name, data: Type.String() });
export type ChunkRecord = Static<typeof ChunkRecord>;

/** A replica's records by offset, from 0. `null` is padding. */
const Slots = Type.Array(Type.Union([ChunkRecord, Type.Null()]));

export const GfsMessage = Type.Union([
  /** Chunkserver → master: the version of its replica. It also asks for the lease, or for an extension. */
  tagged('heartbeat', { version: Count, sentAt: Time }),
  /** Master → chunkserver: your replica is up to date, so give it this version. */
  tagged('newVersion', { version: Count }),
  /** Master → chunkserver: copy your replica of this version to `to`. */
  tagged('clone', { version: Count, to: Name }),
  /** Chunkserver → chunkserver. */
  tagged('copy', { version: Count, records: Slots }),
  /** Master → chunkserver: you are the primary. `sentAt` comes from one of its heartbeats. */
  tagged('lease', { version: Count, secondaries: Names, sentAt: Time }),

  /** Client → master. The reply carries `id` back, and its `replicas` include the primary. */
  tagged('locate', { id: Name }),
  tagged('locations', { id: Name, primary: Name, replicas: Names }),
  /** Client → primary. */
  tagged('append', { record: ChunkRecord }),
  /** Primary → secondary, and back. */
  tagged('write', { version: Count, offset: Count, record: ChunkRecord }),
  tagged('written', { version: Count, offset: Count }),
  /** Primary → client. `id` is the record's. Sending `failed` is optional. */
  tagged('appended', { id: Name, version: Count, offset: Count }),
  tagged('failed', { id: Name }),
  /** Client → any replica, and back. The reply carries `id` back. */
  tagged('read', { id: Name }),
  tagged('data', { id: Name, records: Slots }),
]);
export type GfsMessage = Static<typeof GfsMessage>;

export interface GfsOptions {
  readonly master: string;
  readonly chunkservers: readonly string[];
  /** These start with an empty replica of version 1. The chunk needs at least this many replicas. */
  readonly replicas: readonly string[];
  readonly period: number;
  /** How long to wait for a silent chunkserver before giving up on it. */
  readonly timeout: number;
  /** How long a lease lasts, in real time. */
  readonly lease: number;
  /** Every clock runs at a rate between 1 − drift and 1 + drift. */
  readonly drift: number;
}

/** A chunkserver's replica. Version 0 means that it has none. */
export const Replica = record({ version: Count, records: Slots });
export type Replica = Static<typeof Replica>;

export const ClientRequest = Type.Union([
  tagged('append', { id: Name, data: Type.String() }),
  tagged('read', { id: Name }),
]);
export type ClientRequest = Static<typeof ClientRequest>;

export const ClientOutput = Type.Union([
  tagged('appended', { id: Name, version: Count, offset: Count }),
  /** Without padding and duplicates, in any order. */
  tagged('records', { id: Name, records: Type.Array(ChunkRecord) }),
]);
export type ClientOutput = Static<typeof ClientOutput>;

/** A test's request to its scripted node (`tests/services.ts`). */
export const ScriptedRequest = tagged('send', { to: Name, message: GfsMessage });
export type ScriptedRequest = Static<typeof ScriptedRequest>;

// ── C and D. Bigtable ───────────────────────────────────────────────────────────────────────────────────────────────

export const TabletMessage = Type.Union([
  /** Server → Chubby. If the lock is free, or already yours, you get it with a new, higher generation. */
  tagged('acquire', { lock: Name, sentAt: Time }),
  tagged('granted', { lock: Name, generation: Count, sentAt: Time }),
  /** Server → Chubby. If the lock is still yours in this generation, its lease starts again. */
  tagged('keepAlive', { lock: Name, generation: Count, sentAt: Time }),
  tagged('extended', { lock: Name, generation: Count, sentAt: Time }),
  /** Chubby's other answer: with the generation of your `keepAlive`, or with 0 after an `acquire`. */
  tagged('denied', { lock: Name, generation: Count }),
  ...fileMessages,
]);
export type TabletMessage = Static<typeof TabletMessage>;

export interface TabletOptions {
  readonly servers: readonly string[];
  readonly chubby: string;
  readonly fileSystem: string;
  readonly period: number;
  /** Chubby frees a lock this long after it last granted or extended it, in real time. */
  readonly lease: number;
  /** Every clock runs at a rate between 1 − drift and 1 + drift. */
  readonly drift: number;
  /** How many entries fill a memtable. */
  readonly memtableSize: number;
  /** How many SSTables a tablet may keep. */
  readonly tablesMax: number;
}

export const TabletRequest = Type.Union([
  tagged('put', { id: Name, row: Type.String(), column: Type.String(), value: Type.String() }),
  /** Deletes every column of the row. */
  tagged('delete', { id: Name, row: Type.String() }),
  tagged('get', { id: Name, row: Type.String() }),
  /** A major compaction. */
  tagged('compact', { id: Name }),
  /** Part D: the rows from `row` on become a second tablet. */
  tagged('split', { id: Name, row: Type.String() }),
]);
export type TabletRequest = Static<typeof TabletRequest>;

export const TabletOutput = Type.Union([
  tagged('ok', { id: Name }),
  /** The answer to a `get`: the row's columns and their values, in any order. */
  tagged('row', { id: Name, cells: Type.Array(Pair) }),
  /** The request has had no effect, and never will. */
  tagged('refused', { id: Name }),
]);
export type TabletOutput = Static<typeof TabletOutput>;

/** Only the pictures use this: the tablet that the server has loaded, and the number of entries in its memtable. */
export const TabletStatus = record({ tablet: Type.Union([Name, Type.Null()]), memtable: Count });
export type TabletStatus = Static<typeof TabletStatus>;
