/**
 * The program of the challenge `lost-in-takeover`. It does not solve part C: a server asks for the lock only once,
 * and never keeps it alive. The `tablet` that the challenge names has one cell, which is put at most once, and there
 * are no SSTables.
 */
import { Node, type NodeId } from '#contract';
import type {
  FileRecord,
  Of,
  TabletMessage,
  TabletOptions,
  TabletOutput,
  TabletRequest,
  TabletStatus,
} from '../../messages.ts';

export { Chubby, FileSystem } from '../services.ts';

type Options = TabletOptions & { readonly tablet: string };
type Step = 'read' | 'fence' | 'serve';

export class TabletServer extends Node<TabletMessage, TabletRequest, TabletOutput, Options> {
  private generation = 0;
  private steps: Step[] = [];
  private isServing = false;
  private logFile = `${this.options.tablet}/log`;
  private cell: Of<FileRecord, 'put'> | null = null;
  /** The put that is on its way to the log. */
  private pending: { readonly id: string; readonly entry: Of<FileRecord, 'put'> } | null = null;

  get status(): TabletStatus {
    return { tablet: this.isServing ? this.options.tablet : null, memtable: this.cell === null ? 0 : 1 };
  }

  override onStart() {
    this.send(this.options.chubby, { type: 'acquire', lock: this.options.tablet, sentAt: 0 });
  }

  override onMessage(_from: NodeId, message: TabletMessage) {
    if (message.type === 'reply') this.onReply(message);
    if (message.type !== 'granted') return;
    this.generation = message.generation;
    this.onLockGranted();
  }

  // excerpt:start
  // read:  load the log from gfs, and
  //        wait until it has arrived.
  // fence: tell gfs to refuse appends
  //        from earlier holders.
  // serve: start to answer clients.
  onLockGranted() {
    // flaw:start
    this.run('read', 'fence', 'serve');
    // flaw:end
  }
  // excerpt:end

  /** Takes the steps up to the first read, whose reply resumes the rest. */
  private run(...[step, ...rest]: Step[]) {
    const { generation } = this;
    this.steps = rest;
    switch (step) {
      case undefined:
        return;
      case 'read':
        return this.call({ type: 'read', id: 'manifest', file: `${this.options.tablet}/manifest` });
      case 'fence':
        this.call({ type: 'fence', id: 'fence', file: this.options.tablet, generation });
        break;
      case 'serve':
        this.isServing = true;
        break;
      default:
        throw new Error(`There is no step "${step satisfies never}". The steps are read, fence and serve.`);
    }
    this.run(...rest);
  }

  private onReply({ id, error, records: [record] }: Of<TabletMessage, 'reply'>) {
    if (error === 'fenced') {
      this.isServing = false;
      this.steps = [];
    } else if (id === 'manifest') {
      if (record !== undefined && 'log' in record) this.logFile = record.log;
      this.call({ type: 'read', id: 'log', file: this.logFile });
    } else if (id === 'log') {
      if (record !== undefined && 'value' in record) this.cell = record;
      this.run(...this.steps);
    } else if (id === 'put' && this.pending !== null) {
      this.cell = this.pending.entry;
      this.output({ type: 'ok', id: this.pending.id });
      this.pending = null;
    }
  }

  override onRequest(request: TabletRequest) {
    const { id } = request;
    if (this.isServing && request.type === 'get') {
      this.output({ type: 'row', id, cells: this.cell === null ? [] : [[this.cell.column, this.cell.value]] });
    } else if (this.isServing && request.type === 'put') {
      const { row, column, value } = request;
      const entry = { type: 'put', row, column, value, seq: 1 } as const;
      this.pending = { id, entry };
      this.call({ type: 'append', id: 'put', file: this.logFile, generation: this.generation, records: [entry] });
    } else {
      this.output({ type: 'refused', id });
    }
  }

  private call(message: TabletMessage) {
    this.send(this.options.fileSystem, message);
  }
}
