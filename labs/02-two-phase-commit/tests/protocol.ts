/** What is graded: the classes, and the messages that each one uses. */
import { type Protocol, roleOf, type TypesOf } from '#course';
import * as messages from '../messages.ts';

/** Part A. */
export const stableProtocol = {
  id: 'stable-storage',
  message: messages.StableMessage,
  roles: {
    storage: roleOf('StableStorage', {
      request: messages.StableRequest,
      output: messages.StableOutput,
      status: messages.StableStatus,
    }),
  },
} satisfies Protocol;
export type StableTypes = TypesOf<typeof stableProtocol, messages.StableOptions>;

/** Parts B and C. */
export const commitProtocol = {
  id: 'two-phase-commit',
  message: messages.CommitMessage,
  roles: {
    coordinator: roleOf('Coordinator', {
      request: messages.CoordinatorRequest,
      output: messages.CoordinatorOutput,
      status: messages.CoordinatorStatus,
    }),
    participant: roleOf('Participant', {
      request: messages.ParticipantRequest,
      output: messages.ParticipantOutput,
      status: messages.ParticipantStatus,
    }),
  },
} satisfies Protocol;
export type CommitTypes = TypesOf<typeof commitProtocol, messages.CommitOptions>;
