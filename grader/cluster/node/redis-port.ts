/** A node's own port for Redis clients. It is in the node's process, so it dies and freezes with the node. */
import calculateSlot from 'cluster-key-slot';
import type { Json, NodeId } from '#contract';
import { MESSAGE, REQUEST } from '../../engine/simulator/effects.ts';
import type { RedisNode, RedisNodes } from '../../grading/course/redis-service.ts';
import type { NodeSetup } from '../control.ts';
import { RedisServer } from '../redis/server.ts';
import type { Outgoing, Runtime } from './runtime.ts';

/** How long a program has for a reply that is due, in ms. */
const REPLY_MS = 3000;

interface Handlers {
  readonly deliver: Runtime['handle'];
  readonly status: () => Promise<Json>;
  readonly reaches: (peer: NodeId) => boolean;
  readonly notice: (text: string) => void;
}

export class RedisPort {
  private readonly server: RedisServer;
  private readonly port: number;
  private readonly deliver: Handlers['deliver'];
  /** By the id of the request. */
  private readonly pending = new Map<unknown, (output: Json) => void>();
  private readonly watchers: ((status: Json, before: Json) => void)[] = [];
  private status: Json | undefined;
  private lastId = 0;

  constructor(redis: RedisNodes<Json, Json>, setup: NodeSetup, { deliver, status, reaches, notice }: Handlers) {
    const { self, nodes, redisPorts: ports = {} } = setup;
    const place = nodes.findIndex(({ id }) => id === self);
    this.port = ports[self] ?? 0;
    this.deliver = deliver;
    const node: RedisNode<Json, Json, unknown> = {
      self,
      options: nodes[place]?.options,
      ports,
      peers: nodes.filter(({ id, role }) => id !== self && role === nodes[place]?.role).map(({ id }) => id),
      status,
      watch: (react) => void this.watchers.push(react),
      ask: (request, waitMs) => this.ask(request, waitMs),
      request: (request) => deliver(REQUEST, request),
      receive: (message) => deliver(MESSAGE, message, place),
      reaches,
      slotOf: (key) => calculateSlot(Buffer.from(key, 'latin1')),
      publish: (channel, message) => this.server.publish(channel, message),
      disconnectClients: () => this.server.disconnectClients(),
    };
    this.server = new RedisServer(redis.serve(node), (text) => notice(`says: ${text}`));
  }

  listen(): Promise<number> {
    return this.server.listen(this.port);
  }

  release(effects: readonly Outgoing[]): void {
    for (const effect of effects) {
      if (effect.kind === 'output') this.pending.get(Object(effect.value).id)?.(effect.value);
      if (effect.kind !== 'status') continue;
      const before = this.status;
      this.status = effect.value;
      if (before !== undefined) for (const react of this.watchers) react(effect.value, before);
    }
  }

  private ask(request: { readonly [field: string]: Json }, waitMs = 0): Promise<Json | undefined> {
    const id = ++this.lastId;
    return new Promise((resolve) => {
      const finish = (output?: Json) => {
        clearTimeout(timer);
        this.pending.delete(id);
        resolve(output);
      };
      // After a pause, the timer may expire before the event loop has got round to releasing the reply.
      const timer = setTimeout(() => setImmediate(finish), waitMs + REPLY_MS);
      this.pending.set(id, finish);
      this.deliver(REQUEST, { ...request, id });
    });
  }
}
