/** Runs a lab's operator commands, such as adding a server, against whichever node leads. */
import type { Json, NodeId } from '#contract';
import type { Operator } from '../grading/course/deployment.ts';
import type { Cluster } from './cluster.ts';

const COMMAND_MS = 5000;
const ATTEMPT_MS = 1500;
const RETRY_MS = 100;

/** Resolves to why the command has not succeeded ("the leader refused: busy"), or to undefined if it has. */
export async function operate(
  cluster: Cluster,
  operator: Operator,
  command: string,
  node: NodeId,
): Promise<string | undefined> {
  const { links } = cluster;
  const deadline = performance.now() + COMMAND_MS;
  for (const { request, goal } of operator.commands[command]?.steps(node) ?? []) {
    const isReached = () => {
      const leader = links.leader();
      return leader !== undefined && goal(leader);
    };
    for (;;) {
      const refusal = await attempt(cluster, operator, request, isReached);
      // An earlier attempt may have succeeded without an answer.
      if (refusal === undefined || (refusal === operator.invalid && isReached())) break;
      if (refusal === operator.invalid || performance.now() > deadline || !cluster.isRunning)
        return refusal === null ? 'outcome unknown: no leader answered' : `the leader refused: ${refusal}`;
      await cluster.until(() => false, RETRY_MS);
    }
  }
  return undefined;
}

/** Resolves to the refusal, to undefined after a success, and to null if there was no answer. */
async function attempt(
  cluster: Cluster,
  operator: Operator,
  request: { readonly [field: string]: Json },
  isReached: () => boolean,
): Promise<string | undefined | null> {
  const { links } = cluster;
  const leader = links.leader()?.id;
  if (leader === undefined) return null;
  // Random, because other machines' operators must not use the same id.
  const id = Math.floor(Math.random() * 2 ** 40);
  let answer: string | undefined | null = null;
  const onOutput = (_: NodeId, output: Json) => {
    const reply = operator.reply(output);
    if (reply?.id === id) answer = reply.refusal;
  };
  links.on('output', onOutput);
  links.request(leader, { ...request, id });
  const isReplaced = () => (links.leader()?.id ?? leader) !== leader;
  await cluster.until(() => answer !== null || isReplaced(), ATTEMPT_MS);
  links.off('output', onOutput);
  return answer === null && isReplaced() && isReached() ? undefined : answer; // a transfer is never answered
}
