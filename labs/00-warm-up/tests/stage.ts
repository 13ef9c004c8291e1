/** The words on the stage. The layout of the server's storage is up to the student, so it is shown as it is. */
import { counted, type NodeView, rawDisk, type StageDescription, type StageField } from '#course';
import type { WarmUpTypes } from './protocol.ts';

function inMemory({ role, status }: NodeView<WarmUpTypes>): StageField[] {
  // A scripted client has no status.
  if (status === null) return [];
  if (role !== 'client') return [{ label: 'tickets issued', memory: `${status.tickets}` }];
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
