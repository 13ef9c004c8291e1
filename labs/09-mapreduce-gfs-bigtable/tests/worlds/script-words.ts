/** What this lab's scripts say besides the shared words: a request, and the wait for its answer. */

import { type Instruction, type Json, script, showValue, violationKind } from '#course';
import { showOperation } from '../rules/names.ts';
import { executionOf, lastRoundIndexOf } from '../rules/recovery.ts';
import { PERIOD } from './faults.ts';
import { append } from './gfs.ts';
import type { Operation } from './tablet-clients.ts';

const { ask, expect, output } = script;

/** How long a request may take after a fault, in periods. */
export const AFTER_FAULT = 100;

export const appends = (client: string, id: string, periods = AFTER_FAULT) => [
  ask(client, append(id, 'x')),
  expect(
    output(client, { type: 'appended', id }),
    periods * PERIOD,
    `${client} did not answer the append ${showValue(id)} within ${periods} periods.`,
  ),
];

export const reads = (client: string, id: string, periods = AFTER_FAULT) => [
  ask(client, { type: 'read', id }),
  expect(
    output(client, { type: 'records', id }),
    periods * PERIOD,
    `${client} did not answer the read ${showValue(id)} within ${periods} periods.`,
  ),
];

const executesLate = violationKind(
  ({ operation, index }: { operation: Operation; index: number }) =>
    `No server executed the client's ${showOperation(operation)} within ${AFTER_FAULT} periods. ` +
    `The ids of its attempts end in "-last${index}".`,
);

/** Some server executes the operation that has this index in the workload's last round. */
export function succeeds(operation: Operation, index: number): Instruction {
  const where = (value: Json) => Object(value).type !== 'refused' && lastRoundIndexOf(Object(value).id ?? '') === index;
  return expect(
    { kind: 'output', where, fields: executionOf(operation) },
    AFTER_FAULT * PERIOD,
    executesLate({ operation, index }),
  );
}
