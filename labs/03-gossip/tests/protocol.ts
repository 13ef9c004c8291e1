/** What is graded: one protocol for each part, naming the class and the messages that it exchanges. */

import {
  type Loose,
  type NodeId,
  type Protocol,
  roleOf,
  type TSchema,
  Type,
  type TypesOf,
  tagged,
  testsOf,
} from '#course';
import * as gossip from '../messages.ts';

const protocol = <Message extends TSchema, Status extends TSchema>(name: string, message: Message, status: Status) => ({
  id: name,
  message,
  roles: { site: roleOf(name, { request: gossip.GossipRequest, output: gossip.GossipOutput, status }) },
});

const mail = protocol('DirectMail', gossip.MailMessage, gossip.MailStatus);
export const exchanges = protocol('AntiEntropy', gossip.AntiEntropyMessage, gossip.AntiEntropyStatus);
export const rumours = protocol('RumourMongering', gossip.RumourMessage, gossip.RumourStatus);
const certificates = protocol('DeathCertificates', gossip.AntiEntropyMessage, gossip.CertificateStatus);

export type MailTypes = TypesOf<typeof mail>;
export type ExchangeTypes = TypesOf<typeof exchanges | typeof certificates, gossip.AntiEntropyOptions>;
export type RumourTypes = TypesOf<typeof rumours, gossip.RumourOptions>;
export type CertificateTypes = TypesOf<typeof certificates, gossip.CertificateOptions>;
/** For the rules of all parts that have cycles. */
export type CycleTypes = TypesOf<
  typeof exchanges | typeof rumours | typeof certificates,
  Loose<gossip.AntiEntropyOptions | gossip.RumourOptions>
>;
/** For the rules that several parts share. */
export type GossipTypes = TypesOf<
  typeof mail | typeof exchanges | typeof rumours | typeof certificates,
  Partial<gossip.RumourOptions & gossip.CertificateOptions>
>;

export const partA = testsOf('A', mail);
export const partB = testsOf('B', exchanges);
export const partC = testsOf('C', rumours);
export const partD = testsOf('D', certificates);

/** The scripted sites p1, p2, … belong to the test, and no rule judges them. */
export const isScripted = (id: NodeId): boolean => id.startsWith('p');

function withScripted({ id, message, roles }: Protocol, isClient = false): Protocol {
  const request = Type.Union([
    tagged('send', { to: Type.String(), message }),
    tagged('hot', { entries: Type.Array(gossip.Entry) }),
  ]);
  return {
    id,
    message,
    roles: { ...roles, scripted: { ...roleOf('Scripted', { isPlayed: true, request }), isClient } },
  };
}

export const scriptedA = testsOf('A', withScripted(mail));
export const scriptedB = testsOf('B', withScripted(exchanges));
export const scriptedC = testsOf('C', withScripted(rumours));
export const scriptedD = testsOf('D', withScripted(certificates));

/** In these, a scripted site only supplies the entries with which the program's own sites begin, so it is no peer. */
export const fedB = testsOf('B', withScripted(exchanges, true));
export const fedC = testsOf('C', withScripted(rumours, true));
export const fedD = testsOf('D', withScripted(certificates, true));
