/**
 * What a history of commands implies. This file does not know what the operations do. It puts each one to the model
 * that the linearizability checker uses, so that all rules share one definition of the store.
 */

import { type RegisterInput, register } from '#course';
import type { ClientRequest, Command, Entry, Snapshot } from '#lab/shared/raft';

type Data = Snapshot['data'];
type ClientCommand = Extract<Command, { type: 'client' }>;

/** A client's request or command, as the checker sees it. */
export function inputOf(request: ClientRequest | ClientCommand): RegisterInput & { readonly key: string } {
  if (request.type === 'read') return { kind: 'get', key: request.key };
  const { op } = request;
  if (op.type === 'cas') return { kind: op.type, key: op.key, from: op.old, to: op.value };
  return { kind: op.type, key: op.key, value: op.value };
}

export const keyOf = (request: ClientRequest): string => (request.type === 'read' ? request.key : request.op.key);

const model = register('');

/** Only the end of a history matters for what may follow: the last event on each key, and that of each client. */
export interface History {
  /** By key: the state of the model. */
  readonly keys: Map<string, string>;
  readonly clients: Map<string, Data['sessions'][number]>;
}

/** A history that ends as this snapshot says. Default: the empty history. */
export const historyOf = (data?: Data): History => ({
  keys: new Map(data?.store.map(({ key, value }) => [key, value])),
  clients: new Map(data?.sessions.map((it) => [it.client, it])),
});

/** The only value that a read at the end of the history may return. */
export const valueIn = ({ keys }: History, key: string): string => keys.get(key) ?? '';

/** Whether the history already has this command, or a later one from its client. */
export const covers = ({ clients }: History, { client, seq }: Pick<ClientCommand, 'client' | 'seq'>): boolean =>
  seq <= (clients.get(client)?.seq ?? 0);

/** Adds a command, with the reply that the checker would accept for it. */
export function extend(history: History, command: ClientCommand): void {
  if (covers(history, command)) return;
  const { client, seq } = command;
  const input = inputOf(command);
  const ifOk = model.step(valueIn(history, input.key), input, true);
  if (ifOk !== undefined) history.keys.set(input.key, String(ifOk));
  history.clients.set(client, { client, seq, result: ifOk === undefined ? 'failed' : 'ok' });
}

/** What a snapshot must contain after this history. */
export const dataOf = ({ keys, clients }: History): Data => ({
  store: [...keys].map(([key, value]) => ({ key, value })),
  sessions: [...clients.values()],
});

/** What a played leader's snapshot of these entries contains. It omits the keys whose value is ''. */
export function dataAfter(entries: readonly Entry[], before?: Data): Data {
  const history = historyOf(before);
  for (const { command } of entries) if (command.type === 'client') extend(history, command);
  const { store, sessions } = dataOf(history);
  return { store: store.filter(({ value }) => value !== ''), sessions };
}
