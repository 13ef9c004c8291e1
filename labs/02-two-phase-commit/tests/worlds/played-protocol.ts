/** The protocol of the tests in which some peers are played. */
import { type Protocol, roleOf } from '#course';
import * as messages from '../../messages.ts';
import { presumesAbort } from '../liberties.ts';
import { commitProtocol } from '../protocol.ts';

/** Parts B and C, with peers that the tests play. They list nothing in their status. */
export const playedProtocol = {
  ...commitProtocol,
  liberties: [presumesAbort('decision'), presumesAbort('answer')],
  roles: {
    ...commitProtocol.roles,
    playedCoordinator: roleOf('PlayedCoordinator', {
      isPlayed: true,
      request: messages.CoordinatorRequest,
      output: messages.CoordinatorOutput,
      status: messages.CoordinatorStatus,
    }),
    playedParticipant: roleOf('PlayedParticipant', {
      isPlayed: true,
      output: messages.ParticipantOutput,
      status: messages.CoordinatorStatus,
    }),
  },
} satisfies Protocol;
