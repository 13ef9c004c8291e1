/** The nodes that the world provides. They never fail. Do not change this file. You do not hand it in. */
import { Node, type NodeId } from '#contract';
import type {
  ClientOutput,
  FileChange,
  FileMessage,
  FileRecord,
  GfsMessage,
  Of,
  ScriptedRequest,
  TabletMessage,
} from '../messages.ts';

type Call = Exclude<FileMessage, { type: 'reply' }>;
type Result = Partial<Pick<Of<FileMessage, 'reply'>, 'error' | 'records' | 'files'>>;

const directoryOf = (file: string): string => file.split('/')[0] ?? '';

/** Shared, durable files: GFS as MapReduce and Bigtable see it. */
export class FileSystem extends Node<FileMessage, null, FileChange, { readonly blockSize?: number }> {
  private readonly files: { name: string; records: FileRecord[]; isImmutable: boolean }[] = [];
  private readonly fences = new Map<string, number>();

  override onMessage(from: NodeId, message: FileMessage): void {
    if (message.type === 'reply' || !('file' in message)) return;
    const { id, file } = message;
    this.send(from, { type: 'reply', id, file, error: null, records: [], files: [], ...this.execute(message) });
  }

  private execute(call: Call): Result {
    const { file } = call;
    const found = this.files.find(({ name }) => name === file);
    if (call.type === 'read') return found ? { records: found.records.slice(call.from) } : { error: 'missing' };
    if (call.type === 'list')
      return { files: this.files.flatMap(({ name }) => (directoryOf(name) === file ? name : [])) };
    const isFenced = (name: string) => (call.generation ?? 0) < (this.fences.get(directoryOf(name)) ?? 0);
    if (isFenced(file) || (call.type === 'rename' && isFenced(call.to))) return { error: 'fenced' };
    if (call.type === 'fence') this.fences.set(directoryOf(file), call.generation);
    else if (call.type === 'append' || call.type === 'create') {
      const { records } = call;
      const isImmutable = call.type === 'create';
      if (records.length > (this.options.blockSize ?? Infinity)) return { error: 'too-large' };
      if (found && (isImmutable || found.isImmutable)) return { error: 'exists' };
      if (found) found.records.push(...records);
      else this.add({ name: file, records, isImmutable });
      this.output({ type: isImmutable ? 'created' : 'appended', file, records });
    } else {
      if (!found) return { error: 'missing' };
      this.files.splice(this.files.indexOf(found), 1);
      if (call.type === 'rename') this.add({ ...found, name: call.to });
      this.output(call.type === 'rename' ? { type: 'renamed', file, to: call.to } : { type: 'removed', file });
    }
    return {};
  }

  /** The files stay sorted, so that the model checker sees equal contents as one state. */
  private add(file: FileSystem['files'][number]): void {
    const next = this.files.findIndex(({ name }) => name >= file.name);
    this.files.splice(next < 0 ? this.files.length : next, this.files[next]?.name === file.name ? 1 : 0, file);
  }

  get status(): null {
    return null;
  }
}

/** Exclusive locks with leases (Chubby §2.4 and §2.8). Its clock shows real time. */
export class Chubby extends Node<TabletMessage, null, never, { readonly lease: number }> {
  private readonly locks = new Map<string, { holder: NodeId; generation: number }>();
  private generation = 0;

  override onMessage(from: NodeId, message: TabletMessage): void {
    if (message.type !== 'acquire' && message.type !== 'keepAlive') return;
    const { lock, sentAt } = message;
    const held = this.locks.get(lock);
    if (message.type === 'acquire') {
      if (held && held.holder !== from) return this.send(from, { type: 'denied', lock, generation: 0 });
      const generation = ++this.generation;
      this.locks.set(lock, { holder: from, generation });
      this.send(from, { type: 'granted', lock, generation, sentAt });
    } else {
      const { generation } = message;
      if (held?.holder !== from || held.generation !== generation)
        return this.send(from, { type: 'denied', lock, generation });
      this.send(from, { type: 'extended', lock, generation, sentAt });
    }
    this.setTimer(lock, this.options.lease);
  }

  override onTimer(lock: string): void {
    this.locks.delete(lock);
  }

  get status(): null {
    return null;
  }
}

/** Once each chunkserver in `reported` has sent a heartbeat with `version`, the scripted node sends these messages. */
export interface ScriptedStep {
  readonly version: number;
  readonly reported: readonly NodeId[];
  readonly sends: readonly Omit<ScriptedRequest, 'type'>[];
}

/** In part B, a client or a master that sends only what the test tells it to. */
export class Scripted extends Node<GfsMessage, ScriptedRequest, ClientOutput, { readonly steps?: ScriptedStep[] }> {
  private step = 0;
  private reported: NodeId[] = [];

  override onRequest({ to, message }: ScriptedRequest): void {
    this.send(to, message);
  }

  override onMessage(from: NodeId, message: GfsMessage): void {
    if (message.type === 'appended') this.output(message);
    const step = this.options.steps?.[this.step];
    if (step === undefined || message.type !== 'heartbeat' || message.version !== step.version) return;
    this.reported = step.reported.filter((node) => node === from || this.reported.includes(node));
    if (this.reported.length < step.reported.length) return;
    this.step++;
    this.reported = [];
    for (const { to, message } of step.sends) this.send(to, message);
  }

  get status(): null {
    return null;
  }
}
