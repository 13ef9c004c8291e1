/** The roles, and the test constructors for each part. */
import { type AnyProperty, type Protocol, record, roleOf, Type, testsOf } from '#course';
import { ElectionMessage, ElectionStatus, electionRulesKept, fewMessages, preVoteFirst } from '#lab/shared/raft';

export const protocol: Protocol = {
  id: 'raft-election',
  message: ElectionMessage,
  roles: {
    server: roleOf('Server', { status: ElectionStatus }),
    played: roleOf('Scripted', { request: record({ to: Type.String(), message: ElectionMessage }) }),
  },
};

export const partA = testsOf('A', protocol);
export const partB = testsOf('B', protocol);
export const partC = testsOf('C', protocol);
export const partD = testsOf('D', protocol);

/** A violation that occurs only with the bonus part's options costs only bonus points. */
export const earlierPartsAnd = (...more: AnyProperty[]) =>
  electionRulesKept(preVoteFirst, { from: 'parts A to C', more: [fewMessages, ...more] });
export const earlierParts = earlierPartsAnd();
