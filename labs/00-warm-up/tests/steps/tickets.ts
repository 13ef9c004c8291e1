/** The checks of part D: the server issues each ticket once, even if it crashes. */
import { type Fault, type Instruction, type Script, script, withHint } from '#course';
import type { Run } from '../causes/run.ts';
import { silentServer, wrongTicket } from '../causes/tickets.ts';
import * as warmUp from '../index.ts';
import { explainedStep, OUTAGE, SOON } from './common.ts';

const { asks, gives, scriptedD, world } = warmUp;
const { expect, reboot, status, wait } = script;

const inServer = (run: Run): string | undefined => wrongTicket(run) ?? silentServer(run);

/** Your server, and two scripted clients. */
const server = (script: Script, faults: Fault[] = []) => ({
  protocol: scriptedD.protocol,
  world: world(2, { faults, until: OUTAGE }),
  properties: [warmUp.executedAtMostOnce],
  script,
});

/** Without a `ticket`, any answer will do. */
const gets = (id: string, ticket?: number, asker = 'c1'): Script => [
  asks(asker, id),
  expect(
    gives(id, ticket, asker),
    SOON,
    `${asker} asked ${id}, but did not get ${ticket === undefined ? 'an answer' : `ticket ${ticket}`}.`,
  ),
];

const counts = (tickets: number): Instruction =>
  expect(status('s', { tickets }), SOON, `The server has issued ${tickets} tickets, but its status does not say so.`);

const twoTickets = [gets('q1', 1), gets('q2', 2)];
const rebootServer = [reboot('s'), wait(SOON)];

/** The server crashes while it handles q1, if one of its writes follows such an effect, and otherwise afterwards. */
const crashesAfter = (effect: 'send' | 'write') =>
  server(
    [asks('c1', 'q1'), wait(3 * SOON), gets('q2'), gets('q1'), gets('q3', 3)],
    [{ kind: 'crash', node: 's', at: 0.5, u: 0, beforeWriteAfter: effect, waitMs: SOON, restartAfter: 5 }],
  );

export const rememberTheTickets = explainedStep(inServer, 'D1', 'Remember the tickets', 'server.ts', [
  withHint('What the server must remember', server([twoTickets, gets('q3', 3, 'c2'), asks('c1', 'q1'), wait(SOON)])),
  withHint('Ignoring a repeated ask', { ...server([gets('q1'), gets('q1')]), properties: [] }),
  withHint('What the server must remember', server([twoTickets, gets('q1', 1), gets('q2', 2), gets('q1', 1)])),
  withHint('Counting asks instead of questions', server([gets('q1', 1), twoTickets, counts(2)])),
  withHint(
    'Keeping the tickets in a plain object',
    server([gets('constructor', 1), gets('__proto__', 2), gets('__proto__', 2)]),
  ),
]);

export const surviveACrash = explainedStep(inServer, 'D2', 'Survive a crash', 'server.ts', [
  withHint('From the write to the restart', server([twoTickets, rebootServer, gets('q2', 2), gets('q1', 1)])),
  withHint('Restoring the map but not the counter', server([twoTickets, rebootServer, gets('q3', 3)])),
  withHint(
    'One entry for each ticket',
    server([
      gets('q1', 1),
      twoTickets,
      rebootServer,
      gets('q3', 3),
      rebootServer,
      gets('q4', 4),
      gets('q3', 3),
      twoTickets,
    ]),
  ),
  withHint('Answering before storing', crashesAfter('send')),
  withHint('Using two writes', crashesAfter('write')),
  withHint('Restoring the map but not the counter', server([twoTickets, rebootServer, counts(2)])),
]);
