/** Gives each node its monitors, and turns the rules' statements into properties. */
import { type AnyProperty, type Monitor, monitored, type NodeId, optionsAt, PerNode, unscored } from '#course';
import type { ClusterOptions, SentinelOptions, ServerOptions } from '../../messages.ts';
import type { RedisTypes } from '../protocol.ts';
import { slotOf } from '../worlds/nodes.ts';
import { CommandMonitor } from './commands.ts';
import { FailureMonitor } from './failure-detection.ts';
import { clauses, type Finding, type RuleId } from './ids.ts';
import { MoveMonitor, Moves } from './migration.ts';
import { Histories, ReplicationMonitor } from './replication.ts';
import { SentinelMonitor } from './sentinel.ts';
import { Epochs } from './sentinel-knowledge.ts';
import { SlotMonitor, Tables } from './slots.ts';
import { type Ending, statements } from './statements.ts';

class RedisMonitor extends PerNode<RedisTypes, Finding> implements Ending {
  private readonly shared = {
    histories: new Histories(),
    epochs: new Epochs(),
    tables: new Tables(),
    moves: new Moves(),
  };

  protected create = (node: NodeId) => this.monitorsFor(node) as Monitor<RedisTypes>[];

  private monitorsFor(node: NodeId) {
    const { findings } = this;
    const { histories, epochs, tables, moves } = this.shared;
    // A node's options tell its role.
    const options = optionsAt(this.context, node) as ClusterOptions | SentinelOptions | ServerOptions;
    if ('quorum' in options) return [new SentinelMonitor(node, options, epochs, findings)];
    if (!('backlog' in options)) return [];
    const server = [
      new ReplicationMonitor(node, options, histories, findings),
      new CommandMonitor(node, options, null, findings),
    ];
    if (!('shards' in options)) return server;
    histories.isMoving = (key) => moves.targets.has(slotOf(key, options.slots.length));
    const cluster = [
      new FailureMonitor(node, options, histories, findings),
      new SlotMonitor(node, options, tables, findings),
    ];
    return [new MoveMonitor(node, options, moves, findings), ...server, ...cluster];
  }

  get lastMark(): Ending['lastMark'] {
    return [...this.shared.moves.marks.values()].at(-1)?.ref;
  }

  get moves(): Ending['moves'] {
    const { shards = [] } = optionsAt(this.context, this.context.nodes[0] ?? '');
    return [...this.shared.moves.targets].map(([slot, shard]) => [slot, shards[shard] ?? []]);
  }
}

const all = { ...statements.A, ...statements.B, ...statements.C, ...statements.D };
const clauseNames = Object.keys(clauses) as (keyof typeof clauses)[];
const ruleOf = (finding: Finding) => finding.split('/')[0] as RuleId;
const allClauses = Object.fromEntries(clauseNames.map((it) => [it, { ...all[ruleOf(it)], ...clauses[it] }]));

export const rules = monitored<RedisTypes, Finding, RedisMonitor>((...run) => new RedisMonitor(...run), {
  ...all,
  ...(allClauses as Record<keyof typeof clauses, (typeof all)[RuleId]>), // it has an entry for each name
});

/** The rule and its clauses. Only the rule itself has a goal. */
export const withClauses = (id: RuleId): AnyProperty[] => [
  rules[id],
  ...clauseNames.filter((it) => ruleOf(it) === id).map((it) => unscored({ ...rules[it], id })),
];

type Part = keyof typeof statements;
const bases = { A: ['A'], B: ['A', 'B'], C: ['A', 'C'], D: ['A', 'C', 'D'] } as const;
export const idsOf = (part: Part) => Object.keys(statements[part]) as RuleId[];

/** The rules that a test must exercise, and all other invariants of its part and of the parts that it builds on. */
export function judging(part: Part, ...scored: RuleId[]): AnyProperty[] {
  return bases[part].flatMap(idsOf).flatMap((id) => {
    if (scored.includes(id)) return withClauses(id);
    return rules[id].kind === 'always' ? withClauses(id).map(unscored) : [];
  });
}
