/**
 * Some clauses of a rule differ from the rest in what a violation shows, so each is a property of its own, with the
 * rule's id. A message that would mislead its receiver is a protocol step: the guarantee holds until a node acts on it.
 */
export const clauses = {
  'replies-correct/pong': { isGuarantee: false },
  'replica-prefix/resync': { isGuarantee: false },
  'wait-honest/report': { isGuarantee: false },
  'quorum-detects/opinion': { isGuarantee: false },
  'majority-flags/gossip': { isGuarantee: false },
  'newest-claim-wins/claim': { isGuarantee: false },
  'masters-elect/voting': { isGuarantee: false },
  // At most one node of a shard crashes, so after that no replica will be promoted that could miss the step.
  'steps-replicated/after-crash': { capsOnlyWithHarm: true },
} as const;

/** What a monitor can find violated. */
export type Finding = RuleId | keyof typeof clauses;

/**
 * The rules that the monitors judge. `statements.ts` has their words, and their causes name the monitors' kinds of
 * violation, so the monitors cannot import it.
 */
export type RuleId =
  | 'replies-correct'
  | 'commands-answered'
  | 'replica-prefix'
  | 'writes-kept'
  | 'role-kept'
  | 'replicas-report'
  | 'replicas-converge'
  | 'partial-resync'
  | 'wait-honest'
  | 'wait-answered'
  | 'min-replicas'
  | 'quorum-detects'
  | 'one-vote'
  | 'majority-authorises'
  | 'one-master-per-epoch'
  | 'best-replica'
  | 'configuration-kept'
  | 'configuration-spreads'
  | 'careful-demotion'
  | 'demotion-delayed'
  | 'attempts-spaced'
  | 'failover-in-time'
  | 'one-master'
  | 'owner-serves'
  | 'clients-redirected'
  | 'minority-stops'
  | 'majority-flags'
  | 'failures-detected'
  | 'newest-claim-wins'
  | 'claims-spread'
  | 'masters-elect'
  | 'best-stands-first'
  | 'election-in-time'
  | 'epochs-distinct'
  | 'one-owner'
  | 'one-home'
  | 'move-keeps-writes'
  | 'steps-replicated'
  | 'ask-followed'
  | 'move-ends';
