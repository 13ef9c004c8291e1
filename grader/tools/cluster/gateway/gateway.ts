/**
 * The gateway poses as one standalone Redis server, in a process that is never killed or paused. Its rules follow from
 * what real clients do: several of them silently resend a command if its connection closes or its answer takes 5 s, and
 * nothing distinguishes that from a second command. So the gateway never closes a connection with a command in flight,
 * and answers every command within `DEADLINE_MS` of its arrival, if only to say that the outcome is unknown.
 */
import { createServer, type Socket } from 'node:net';
import { UsageError } from '#grading';
import { listen } from '../wire.ts';
import { Commands } from './commands.ts';
import { error, type Request, RequestParser } from './resp.ts';
import { DEADLINE_MS, type Session, type Sessions } from './sessions.ts';

const CLIENTS_MAX = 1000;
/** In bytes, for each client: of commands that wait for their turn, and of replies that it has not read. */
const BACKLOG_MAX = 1 << 20;
/** What a waiting command costs in addition to its bytes. */
const OVERHEAD = 32;

export const UNKNOWN = `outcome unknown: no server answered within ${DEADLINE_MS} ms, but it may still take effect`;

export interface Gateway {
  readonly port: number;
  /** Stops listening, answers the commands that have arrived, and then closes the connections. */
  close(): Promise<void>;
}

/** Listens on loopback only. `notice` receives sentences for the user. Throws a UsageError if the port is taken. */
export async function openGateway(sessions: Sessions, port: number, notice: (text: string) => void): Promise<Gateway> {
  const clients = new Set<Client>();
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    socket.on('error', () => {}); // a client may vanish at any time
    if (clients.size >= CLIENTS_MAX) return socket.end(error('max number of clients reached')).destroySoon();
    const client = new Client(socket, sessions, notice);
    clients.add(client);
    socket.on('close', () => clients.delete(client));
  });
  return {
    port: await listen(server, { host: '127.0.0.1', port }).catch(({ message }: Error) => {
      throw new UsageError(`The gateway ${message} Is another cluster running? Choose another port with --port.`);
    }),
    async close() {
      server.close();
      await Promise.all([...clients].map((client) => client.close()));
    },
  };
}

/** One connection. Its commands run one at a time, in order, in one session. */
class Client {
  private readonly socket: Socket;
  private readonly sessions: Sessions;
  private readonly notice: (text: string) => void;
  private readonly parser = new RequestParser();
  private readonly commands = new Commands();
  private session: Session | undefined;
  private waiting: { readonly request: Request; readonly deadline: number }[] = [];
  private backlog = 0;
  private serving: Promise<void> | undefined;
  /** No more commands are accepted. */
  private isEnding = false;
  /** Commands that are still waiting are refused, and replies no longer wait for the client to read. */
  private isClosing = false;
  /** Ends the wait for the client to read its replies. */
  private wake = () => {};

  constructor(socket: Socket, sessions: Sessions, notice: (text: string) => void) {
    this.socket = socket.setEncoding('latin1');
    this.sessions = sessions;
    this.notice = notice;
    socket.on('data', (chunk: string) => this.receive(chunk));
    socket.on('drain', () => this.wake());
    socket.on('end', () => void this.end());
    socket.on('close', async () => {
      await this.close();
      if (this.session !== undefined) sessions.giveBack(this.session);
    });
  }

  async close(): Promise<void> {
    this.isClosing = true;
    this.wake();
    await this.end();
    this.socket.destroySoon();
  }

  private async end(): Promise<void> {
    this.isEnding = true;
    await this.serving;
    this.socket.end();
  }

  private receive(chunk: string): void {
    if (this.isEnding) return;
    const deadline = performance.now() + DEADLINE_MS;
    for (const request of this.parser.push(chunk)) {
      this.waiting.push({ request, deadline });
      this.backlog += sizeOf(request);
    }
    if (this.backlog > BACKLOG_MAX) this.socket.pause();
    if (this.waiting.length > 0) this.serving ??= this.serve();
  }

  private async serve(): Promise<void> {
    const { socket } = this;
    while (this.waiting.length > 0) {
      for (const { request, deadline } of this.waiting.splice(0)) {
        const reply = await (socket.writable ? this.answer(request, deadline) : undefined);
        if (reply !== undefined && socket.writable) socket.write(reply, 'latin1');
        if (this.commands.hasQuit || ('error' in request && request.isFatal)) {
          this.isEnding = true;
          socket.end();
        }
        if (socket.writableLength > BACKLOG_MAX && socket.writable && !this.isClosing) await this.waitForReader();
        this.backlog -= sizeOf(request);
        if (this.backlog <= BACKLOG_MAX && socket.isPaused()) socket.resume();
      }
    }
    this.serving = undefined;
  }

  private waitForReader(): Promise<void> {
    this.notice('A Redis client is not reading its replies. Its commands wait until it does.');
    return new Promise((resolve) => {
      this.wake = resolve;
    });
  }

  private async answer(request: Request, deadline: number): Promise<string> {
    if ('error' in request) {
      if (request.isFatal) this.notice(`The gateway disconnected a client. ${request.error}.`);
      return error(request.error);
    }
    const action = this.commands.interpret(request);
    if (typeof action === 'string') return action;
    if (this.isClosing) return error('not executed: the gateway is shutting down');
    if (performance.now() >= deadline) return error(`not executed: it waited ${DEADLINE_MS} ms behind other commands`);
    this.session ??= this.sessions.take();
    const outcome = await this.session.execute(action.input, deadline);
    return outcome === undefined ? error(UNKNOWN) : action.reply(outcome);
  }
}

const sizeOf = (request: Request): number =>
  'error' in request ? OVERHEAD : request.reduce((sum, word) => sum + word.length + 1, OVERHEAD);
