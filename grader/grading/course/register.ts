/**
 * Tests a read/write register: simulated clients, and the rule that their history is linearizable. The nodes receive a
 * `RegisterRequest` and output a `RegisterReply` (`schemas.ts`). Requests and outputs of other types are ignored.
 */
import type { Json, NodeId } from '#contract';
import { type RegisterInput, register } from '../../engine/checkers/consistency/models.ts';
import { linearizable } from '../../engine/checkers/consistent.ts';
import type { AnyProperty } from '../../engine/checkers/property.ts';
import type { Workload, WorkloadReaction } from '../../engine/simulator/plan.ts';
import type { RegisterReply, RegisterRequest } from './schemas.ts';
import type { Rule } from './suite.ts';

export interface RegisterOperation {
  readonly type: RegisterRequest['type'];
  /** The node that the client asks. */
  readonly node: NodeId;
  /** How long the client waits before it asks, in ms. Default 0. A model check tries every order anyway. */
  readonly after?: number;
}

/** For each client, how many of its operations are finished. */
type Progress = readonly number[];

/**
 * Each client performs its operations one at a time. If it gets no reply, for example because the node crashed, it
 * stops, and that operation may or may not have taken effect. Every write has a different value, so a read shows which
 * write it saw.
 */
export function registerClients(clients: readonly (readonly RegisterOperation[])[]): Workload<Progress> {
  let writes = 0;
  const scripts = clients.map((operations, client) =>
    operations.map(({ type, node, after = 0 }, index) => {
      const id = `c${client + 1}.${index + 1}`;
      const request: RegisterRequest = type === 'read' ? { type, id } : { type, id, value: ++writes };
      return { node, after, request, optional: true };
    }),
  );
  const finish = (progress: Progress, id: string): WorkloadReaction<Progress> => {
    for (const [client, script] of scripts.entries()) {
      const current = progress[client] ?? 0;
      if (script[current]?.request.id !== id) continue;
      const next = script[current + 1];
      return { state: progress.with(client, current + 1), requests: next === undefined ? [] : [next] };
    }
    return { state: progress }; // a repeated reply
  };
  return {
    init: () => ({ state: scripts.map(() => 0), requests: scripts.flatMap((script) => script.slice(0, 1)) }),
    onOutput: (state, _node, output) => (isReply(output) ? finish(state, output.id) : { state }),
    onLeftOut: (state, { request }) => (isRequest(request) ? finish(state, request.id) : { state }),
  };
}

type RegisterRule = Omit<Rule, 'class' | 'isGuarantee'> & Pick<Parameters<typeof linearizable>[0], 'judged'>;

/** The safety rule that the requests and replies of a run form a linearizable history of one register. */
export const linearizableRegister = (rule: RegisterRule): AnyProperty =>
  linearizable<Json, RegisterInput>({
    ...rule,
    class: 'safety',
    isGuarantee: true,
    model: register(),
    invoke({ request }) {
      if (!isRequest(request)) return undefined;
      const operation = { client: clientOf(request.id), id: request.id };
      if (request.type === 'read') return { ...operation, input: { kind: 'read' } };
      return { ...operation, input: { kind: 'write', value: request.value } };
    },
    answer: ({ value: reply }) =>
      isReply(reply) ? { client: clientOf(reply.id), id: reply.id, output: reply.value } : undefined,
  });

/** "c2.5" → "c2". A request whose id has no dot comes from a client of its own. */
const clientOf = (id: string): string => id.replace(/\..*/, '');

// The tag is enough, because every value has already been checked against its role's schema.
const tagOf = (value: Json) =>
  typeof value === 'object' && value !== null && 'type' in value ? value.type : undefined;
const isRequest = (value: Json): value is RegisterRequest => tagOf(value) === 'read' || tagOf(value) === 'write';
const isReply = (value: Json): value is RegisterReply => tagOf(value) === 'done';
