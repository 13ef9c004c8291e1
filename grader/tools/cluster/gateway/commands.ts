/**
 * The Redis commands that the gateway knows, and the state that they keep for each connection. The differences from
 * Redis are listed in labs/cluster.md.
 */
import { bulk, error } from './resp.ts';
import type { Input, Outcome } from './sessions.ts';

/** A reply in RESP, or an operation for the store and how to turn its outcome into a reply. */
export type Action = string | { readonly input: Input; readonly reply: (outcome: NonNullable<Outcome>) => string };

const OK = '+OK\r\n';
const VERSION = '7.2.0';
/** ioredis needs any text here, and glide needs the role. */
const INFO = `# Server\r\nredis_version:${VERSION}\r\nredis_mode:standalone\r\n\r\n# Replication\r\nrole:master\r\n`;

const arities: ReadonlyMap<string, readonly [min: number, max: number]> = new Map([
  ['GET', [1, 1]],
  ['SET', [2, Number.POSITIVE_INFINITY]],
  ['APPEND', [2, 2]],
  ['PING', [0, 1]],
  ['ECHO', [1, 1]],
  ['SELECT', [1, 1]],
]);

export class Commands {
  private protocol = 2;
  private isInTransaction = false;
  hasQuit = false;

  interpret([typed = '', ...args]: readonly string[]): Action {
    const name = typed.toUpperCase();
    // Clients send a whole transaction without waiting, so refusing only MULTI would run its commands one by one.
    if (name === 'MULTI' || this.isInTransaction) {
      this.isInTransaction = name !== 'EXEC' && name !== 'DISCARD';
      return error('not executed: transactions are not supported');
    }
    const [min, max] = arities.get(name) ?? [0, args.length];
    if (args.length < min || args.length > max) return error(`wrong number of arguments for '${name.toLowerCase()}'`);
    const [key = '', value = '', option = '', old = ''] = args;
    const nil = this.protocol === 3 ? '_\r\n' : '$-1\r\n';
    switch (name) {
      case 'GET':
        return { input: { kind: 'get', key }, reply: (found) => (found === '' ? nil : bulk(String(found))) };
      case 'SET':
        if (args.length === 2) return { input: { kind: 'put', key, value }, reply: () => OK };
        if (args.length !== 4 || option.toUpperCase() !== 'IFEQ')
          return error('not executed: the only option of SET is IFEQ');
        return { input: { kind: 'cas', key, from: old, to: value }, reply: (swapped) => (swapped ? OK : nil) };
      case 'APPEND':
        // The store does not return the new length, but typed clients insist on an integer.
        return { input: { kind: 'append', key, value }, reply: () => ':0\r\n' };
      case 'PING':
      case 'ECHO':
        return args.length === 0 ? '+PONG\r\n' : bulk(key);
      case 'HELLO':
        return this.hello(args[0] ?? `${this.protocol}`);
      case 'INFO':
        return bulk(INFO);
      case 'CLIENT':
        // rueidis needs TRACKING to connect. It caches nothing as long as CLIENT CACHING is refused.
        return /^(TRACKING|SETNAME)$/i.test(key) ? OK : error(`unknown subcommand '${key.slice(0, 40)}'`);
      case 'SELECT':
        return key === '0' ? OK : error('DB index is out of range');
      case 'QUIT':
        this.hasQuit = true;
        return OK;
      default:
        return error(`unknown command '${typed.slice(0, 40)}'; this store has GET, SET, SET IFEQ and APPEND`);
    }
  }

  private hello(version: string): string {
    if (version !== '2' && version !== '3') return '-NOPROTO unsupported protocol version\r\n';
    this.protocol = Number(version);
    const fields = Object.entries({
      server: bulk('lockstep'),
      version: bulk(VERSION),
      proto: `:${version}\r\n`,
      id: ':1\r\n',
      mode: bulk('standalone'),
      role: bulk('master'),
      modules: '*0\r\n',
    });
    const head = version === '3' ? `%${fields.length}` : `*${2 * fields.length}`;
    return `${head}\r\n${fields.map(([name, value]) => bulk(name) + value).join('')}`;
  }
}
