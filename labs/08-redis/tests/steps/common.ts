/** What the checks of all parts share. Their deadlines are the specification's, which are wider than the lesson's. */
import { type Json, type NodeId, type NodePlan, type Script, script, withHint } from '#course';
import type { Message } from '../../messages.ts';
import * as redis from '../index.ts';

const { ask, crashInside, discard, expect, never, output, restart, status, wait } = script;
const { PERIOD } = redis;

export type Fields = { readonly [name: string]: Json };

/** How long each message takes in `redis.calm`, in ms. */
const DELAY = 2;
/** Too short for anything but simultaneous events. */
export const INSTANT = 0.002;
/** Long enough for a few round trips. */
export const SOON = PERIOD / 4;
/** Long enough for the next periodic message. */
export const NEXT_PERIOD = 1.5 * PERIOD;

const parts = { A: redis.partA, B: redis.partB, C: redis.partC, D: redis.partD };

/**
 * These safety rules span several steps, so a slip in a later step would fail the check of an earlier one. The scripts
 * test their clauses one by one instead.
 */
const spanningRules = [
  'quorum-detects',
  'majority-authorises',
  'best-replica',
  'careful-demotion',
  'majority-flags',
  'steps-replicated',
];

/**
 * `hint`: the title of the hint or mistake that a failure leads to. Only the safety rules apply, because the others
 * demand later steps.
 */
export const check = (part: keyof typeof parts, hint: string, nodes: readonly NodePlan[], script: Script) =>
  withHint(hint, {
    protocol: parts[part].protocol,
    world: redis.calm(nodes, 100),
    properties: redis.judging(part).filter((rule) => rule.class === 'safety' && !spanningRules.includes(rule.id)),
    script,
  });

/** The other nodes send only what the script tells them to. */
export const scriptedExcept = (real: readonly NodeId[], nodes: readonly NodePlan[]) =>
  nodes.map((it) => (real.includes(it.id) ? it : redis.scripted(it.id)));

/** `expect` and `never` look back to the last action. This one does nothing else. */
export const fromNow = discard({ type: [] });
/** Long enough for a replica to copy its master, and to report that. */
export const connects = wait(2.3 * PERIOD);

/** Sends the message, and waits until it has arrived. */
export const tells = (from: NodeId, to: NodeId, message: Message) => [
  ask(from, redis.send(to, message)),
  wait(DELAY + 1),
];

/** The recipient crashes after the first `keep` effects of its handler, and restarts. */
export const tellsAndInterrupts = (from: NodeId, to: NodeId, message: Message, keep: number): Script => [
  ask(from, redis.send(to, message)),
  wait(DELAY - INSTANT),
  crashInside(to, keep),
  wait(1),
  restart(to),
];

/** The node's status changes, and this field then has no other items. With `status`, it could have more. */
export const listsOnly = (node: NodeId, field: 'data' | 'failed', items: Json[]) => ({
  ...status(node, (it) => JSON.stringify(Object(it)[field]) === JSON.stringify(items)),
  fields: { [field]: items },
});

/** `situation` is the first half of the sentence that reports a missing reply. */
export function answers(node: NodeId, command: { type: string; id: number }, reply: Fields, situation: string): Script {
  const { type, id } = command;
  const wanted = { ...reply, id };
  return [
    ask(node, command),
    expect(
      output(node, wanted),
      SOON,
      `${situation}, but it did not answer \`${type}\` with ${JSON.stringify(wanted)}.`,
    ),
    never(output(node, { id }), INSTANT, `${node} answered the same \`${type}\` twice.`),
  ];
}

export const ok = { type: 'ok' };
export const value = (text: string | null) => ({ type: 'value', value: text });
export const error = (code: string) => ({ type: 'error', code });
export const writes = (node: NodeId, id: number, key: string, client?: string) =>
  answers(node, redis.set(id, key, client), ok, `${node} is a master`);
