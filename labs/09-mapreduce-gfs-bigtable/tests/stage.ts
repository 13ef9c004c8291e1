/**
 * The words on the stage. Most nodes of this lab have no status, so their fields say what they have sent and received.
 * The file system's disk shows its files.
 */
import {
  asTerm,
  asTiles,
  counted,
  type Json,
  type NodeView,
  namedFields,
  type Phrase,
  rawDisk,
  receivedSinceBoot,
  type StageDescription,
  type StageField,
  type StageRole,
} from '#course';
import type { FileMessage, FileRecord, GfsMessage, JobMessage, Replica, TabletMessage, Task } from '../messages.ts';
import { executionsOf, filesIn, showEntries, standingOf } from './picture.ts';
import type { GfsTypes, JobTypes, TabletTypes } from './protocol.ts';

type Types = JobTypes | GfsTypes | TabletTypes;

// ── The file system ─────────────────────────────────────────────────────────────────────────────────────────────────

const baseName = (file: string): string => file.slice(file.indexOf('/') + 1);

const showRecords = (records: readonly FileRecord[]): string =>
  records.every((it) => 'row' in it) ? showEntries(records) : counted(records.length, 'record');

function fileSystemFields(view: NodeView<TabletTypes>): StageField[] {
  const files = filesIn([view]).map(({ name, records }) => {
    const hasEntries = records.some((it) => 'row' in it);
    return hasEntries ? `${name}: ${showEntries(records)}` : name;
  });
  // A directory refuses a fence that is lower than the one that it has.
  const fences = new Map<string, number>();
  for (const { message } of view.received) {
    if (message.type !== 'fence') continue;
    const [directory = ''] = message.file.split('/');
    fences.set(directory, Math.max(message.generation, fences.get(directory) ?? 0));
  }
  const fenceTiles = [...fences].map(([text, term]) => (fences.size === 1 ? { term } : { term, text }));
  return [
    ...(fences.size > 0 ? [{ label: 'fence', disk: asTiles(fenceTiles) }] : []),
    { label: 'files', disk: asTiles(files) },
  ];
}

const errors = { fenced: 'fenced off', missing: 'missing', exists: 'exists', 'too-large': 'too large' };

function replyWords({ file, error, records, files }: Extract<FileMessage, { type: 'reply' }>): string {
  if (error !== null) return `${baseName(file)}: ${errors[error]}`;
  if (files.length > 0) return `${baseName(file)}: ${counted(files.length, 'file')}`;
  return `${baseName(file)}: ${records.length > 0 ? showRecords(records) : 'OK'}`;
}

function fileWords(message: FileMessage): string | undefined {
  const name = baseName(message.file);
  switch (message.type) {
    case 'append':
      return message.records.length > 0 && message.records.every((it) => 'row' in it)
        ? `Append ${showEntries(message.records)}`
        : `Append to ${name}`;
    case 'create':
      return `Create ${name}`;
    case 'rename':
      return `Rename to ${message.to}`;
    case 'remove':
      return `Remove ${name}`;
    case 'read':
      return `Read ${name}`;
    case 'list':
      return `List ${name}`;
    case 'fence':
      return 'Put up a fence';
    case 'reply':
      return replyWords(message);
    default:
      return undefined;
  }
}

// ── A. MapReduce ────────────────────────────────────────────────────────────────────────────────────────────────────

const showTask = ({ phase, index }: Task): string => `${phase} ${index}`;

/** A task that has been reported may still have to run again, if its worker fails. */
function coordinatorFields(view: NodeView<JobTypes>): StageField[] {
  const heartbeats = view.received.flatMap(({ message }) => (message.type === 'heartbeat' ? message : []));
  const reported = (phase: 'maps' | 'reduces'): StageField => ({
    label: `${phase} reported`,
    memory: `${new Set(heartbeats.flatMap((it) => it[phase])).size} of ${view.options[phase]}`,
  });
  return [reported('maps'), reported('reduces')];
}

/** A reduce task first fetches its input, so a worker that has a task may be computing nothing. */
function workerFields(view: NodeView<JobTypes>): StageField[] {
  const running = executionsOf(view, 0).find(({ isRunning }) => isRunning);
  const results = view.requests.flatMap(({ boot, request }) =>
    boot === view.boot && request !== null ? `${request.type === 'mapped' ? 'm' : 'r'}${request.index}` : [],
  );
  return [
    { label: 'computing', memory: running?.name ?? 'nothing' },
    { label: 'computed', memory: asTiles(results, 'nothing') },
  ];
}

function jobWords(message: JobMessage): string | undefined {
  switch (message.type) {
    case 'heartbeat':
      return message.running === null ? 'I’m idle' : `Running ${showTask(message.running)}`;
    case 'assign':
      return `Run ${showTask(message.task)}`;
    case 'fetch':
      return `Fetch map ${message.map}`;
    case 'part':
      return `Part of map ${message.map}`;
    case 'missing':
      return `Map ${message.map} is missing`;
    default:
      return undefined;
  }
}

// ── B. GFS ──────────────────────────────────────────────────────────────────────────────────────────────────────────

const isSlots = (value: Json): value is Replica['records'] =>
  Array.isArray(value) && value.every((it) => it === null || typeof Object(it).id === 'string');

const showSlots = (records: Json) => (isSlots(records) ? asTiles(records.map((it) => it?.id ?? 'padding')) : undefined);

function chunkserverRole(view: NodeView<GfsTypes>, nodes: readonly NodeView<GfsTypes>[]): StageRole {
  const standing = view.status?.version === 0 ? 'no replica' : standingOf(view, nodes);
  return standing === 'primary' ? { word: standing, authority: 'holds' } : { word: standing || 'chunkserver' };
}

function masterFields({ sent, boot }: NodeView<GfsTypes>): StageField[] {
  const leases = sent.flatMap(({ to, message, ...when }) =>
    message.type === 'lease' && when.boot === boot ? { term: message.version, text: to } : [],
  );
  return [{ label: 'last lease', memory: asTiles(leases.slice(-1)) }];
}

function clientFields({ requests, outputs }: NodeView<GfsTypes>): StageField[] {
  const asked = requests.flatMap(({ request }) => (request !== null && 'id' in request ? request : []));
  const open = asked.filter(({ id }) => !outputs.some(({ value }) => value.id === id));
  return [
    {
      label: 'waits for',
      memory: asTiles(
        open.map(({ type, id }) => `${type} ${id}`),
        'nothing',
      ),
    },
  ];
}

function gfsWords(message: GfsMessage): string | undefined {
  switch (message.type) {
    case 'heartbeat':
      return 'Heartbeat';
    case 'newVersion':
      return 'New version';
    case 'clone':
      return `Clone to ${message.to}`;
    case 'copy':
      return 'Copy of replica';
    case 'lease':
      return 'You are primary';
    case 'locate':
      return 'Who is primary?';
    case 'locations':
      return `${message.primary} is primary`;
    case 'append':
      return `Append ${message.record.id}`;
    case 'write':
      return `Write ${message.record.id} at ${message.offset}`;
    case 'written':
      return `Written at ${message.offset}`;
    case 'appended':
      return `${message.id} is at ${message.offset}`;
    case 'failed':
      return `${message.id} failed`;
    case 'read':
      return 'Read the chunk';
    case 'data':
      return counted(message.records.length, 'record');
    default:
      return undefined;
  }
}

// ── C and D. Bigtable ───────────────────────────────────────────────────────────────────────────────────────────────

function serverFields(view: NodeView<TabletTypes>): StageField[] {
  const grant = receivedSinceBoot(view).findLast(({ message }) => message.type === 'granted')?.message;
  return [
    { label: 'last grant', memory: grant?.type === 'granted' ? asTerm(grant.generation) : 'none' },
    { label: 'memtable', memory: counted(view.status?.memtable ?? 0, 'entry', 'entries') },
  ];
}

/** A lock may have expired since it was granted: no message says so. */
function chubbyFields({ sent }: NodeView<TabletTypes>): StageField[] {
  const grants = new Map<string, { term: number; text: string }>();
  for (const { to, message } of sent)
    if (message.type === 'granted') grants.set(message.lock, { term: message.generation, text: to });
  return [{ label: 'last granted to', memory: asTiles([...grants.values()], 'nobody') }];
}

function lockWords(message: TabletMessage): string | undefined {
  switch (message.type) {
    case 'acquire':
      return 'Lock for me?';
    case 'granted':
      return 'Lock granted';
    case 'keepAlive':
      return 'Keep alive';
    case 'extended':
      return 'Lease extended';
    case 'denied':
      return 'Lock denied';
    default:
      return undefined;
  }
}

// ── All parts ───────────────────────────────────────────────────────────────────────────────────────────────────────

/** The protocols share some types of message, such as `append` and `heartbeat`, so other fields tell them apart. */
function message(message: Types['message']): Phrase | undefined {
  const words = wordsOf(message);
  const { version, generation }: { version?: number; generation?: number } = Object(message);
  return words === undefined ? undefined : { words, seal: version ?? (generation || undefined) };
}

function wordsOf(message: Types['message']): string | undefined {
  if ('file' in message) return fileWords(message);
  if ('lock' in message) return lockWords(message);
  return 'running' in message || 'task' in message || 'map' in message ? jobWords(message) : gfsWords(message);
}

function request(request: Types['request']): string | undefined {
  switch (request?.type) {
    case 'mapped':
      return `Result of map ${request.index}`;
    case 'reduced':
      return `Result of reduce ${request.index}`;
    case 'append':
      return `Append ${request.id}`;
    case 'read':
      return 'Read the chunk';
    case 'put':
      return `Put ${request.row}=${request.value}`;
    case 'delete':
      return `Delete ${request.row}`;
    case 'get':
      return `Get ${request.row}`;
    case 'compact':
      return 'Compact';
    case 'split':
      return `Split at ${request.row}`;
    default:
      return undefined;
  }
}

/** The fields already show a worker's tasks and the file system's changes. */
function output(output: Types['output']): string {
  if (output === null || 'file' in output) return '';
  switch (output.type) {
    case 'finished':
      return 'job finished';
    case 'appended':
      return `${output.id} is at offset ${output.offset}`;
    case 'records':
      return `read ${counted(output.records.length, 'record')}`;
    case 'ok':
      return `request ${output.id} done`;
    case 'row':
      return `${output.id} found ${output.cells.map(([, value]) => value).join(', ') || 'nothing'}`;
    case 'refused':
      return `${output.id} refused`;
    default:
      return '';
  }
}

// biome-ignore lint/suspicious/noExplicitAny: each role has its own types
const inMemory: { readonly [role: string]: (view: NodeView<any>) => StageField[] } = {
  fileSystem: fileSystemFields,
  coordinator: coordinatorFields,
  worker: workerFields,
  master: masterFields,
  client: clientFields,
  server: serverFields,
  chubby: chubbyFields,
};

const roleWords: { readonly [role: string]: string } = {
  fileSystem: 'file system',
  chubby: 'lock service',
  scripted: 'played by the test',
  scriptedClient: 'played by the test',
};

export const stage: StageDescription = {
  role(view, nodes) {
    if (view.role === 'chunkserver') return chunkserverRole(view, nodes);
    if (view.role !== 'server') return roleWords[view.role] ?? view.role;
    return view.status?.tablet ? { word: 'serving', authority: 'holds' } : 'not serving';
  },
  fields(view) {
    if (view.role === 'chunkserver')
      return namedFields(view, { version: { show: asTerm }, records: { show: showSlots } });
    return [...(inMemory[view.role]?.(view) ?? []), ...rawDisk(view)];
  },
  message,
  request,
  output,
};
