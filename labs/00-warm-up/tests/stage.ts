/** The words on the stage. The layout of the server's storage is up to the student, so it is shown as it is. */
import {
  asTiles,
  counted,
  type NodeView,
  rawDisk,
  receivedSinceBoot,
  type StageDescription,
  type StageField,
} from '#course';
import type { WarmUpTypes } from './protocol.ts';

function inMemory(view: NodeView<WarmUpTypes>): StageField[] {
  const { role, status } = view;
  // A scripted client has no status.
  if (status === null) return [];
  if (role !== 'client') {
    const asked = new Set(receivedSinceBoot(view).map(({ message }) => message.id));
    return [
      { label: 'tickets issued', memory: `${status.tickets}` },
      { label: 'asked since boot', memory: asTiles([...asked], 'nothing') },
    ];
  }
  const { waiting = 0 } = status;
  return [{ label: 'waits for', memory: waiting === 0 ? 'nothing' : counted(waiting, 'answer') }];
}

export const stage: StageDescription<WarmUpTypes> = {
  role: ({ role }) => (role === 'client' ? 'client' : 'server'),
  fields: (view) => [...inMemory(view), ...rawDisk(view)],
  message: (message) =>
    message.type === 'ask' ? `Ticket for ${message.id}?` : `Ticket ${message.ticket} for ${message.id}`,
  request: ({ id }) => `Ask ${id}`,
  output: ({ id, ticket }) => `ticket ${ticket} for ${id}`,
};
