/** The scenarios for the liberty `says-up`: in one, played sentinels take it, and in the other, the student's may. */
import { type NodeId, type Rule, type Script, script, type Test, unscored } from '#course';
import type { Message } from '../../messages.ts';
import * as redis from '../index.ts';

const { ask, assume, crash, end, never, reboot, restart, sendsMatching, wait } = script;
const { PERIOD } = redis;

const servers = ['a', 'b', 'c'];
/** s1 is the student's, and needs both of the played sentinels for a quorum. */
const nodes = [
  ...redis.servers(servers),
  ...redis.sentinels(3, servers, { quorum: 3 }).map((it) => (it.id === 's1' ? it : redis.scripted(it.id))),
];

const scenario = ({ script, ...test }: { id: string; title: string; ownRule: Rule; script: Script }): Test =>
  redis.partB.scenario({
    ...test,
    properties: redis.judging('B').filter((rule) => rule.class === 'safety'),
    world: { plan: { nodes, network: { delay: 2 }, until: 100 * PERIOD } },
    script: [redis.synchronise, script, end()],
  });

/** The peer answers s1's latest question about a, and every later one. */
function says(peer: NodeId, isDown: boolean): Script {
  const message: Message = { type: 'downReply', master: 'a', isDown };
  return [ask(peer, redis.send('s1', message)), ask(peer, { type: 'reply', on: 'isDown', message })];
}

/** Long enough for every design to see SDOWN, and to ask the others. */
const notice = wait(8 * PERIOD);

const questions = [servers.map((master) => ask('s2', redis.send('s1', { type: 'isDown', master }))), wait(PERIOD)];

export const opinions: readonly Test[] = [
  scenario({
    id: 'others-say-up',
    title: 'a sentinel loses its master, but the others say that it is up, or change their minds',
    ownRule: redis.interoperable,
    script: [
      says('s2', false),
      says('s3', false),
      crash('a'),
      assume(sendsMatching({ type: 'isDown' }), 40 * PERIOD, 's1 never asked the others about a, which is down.'),
      never(
        sendsMatching({ type: 'askVote' }),
        4 * PERIOD,
        's1 asked for votes, although the others say that a is up.',
      ),
      says('s2', true),
      wait(PERIOD),
      says('s2', false),
      wait(1.5 * PERIOD),
      says('s3', true),
      notice,
    ],
  }),
  scenario({
    id: 'asked-about-everybody',
    title: 'a sentinel is asked about each server while the servers fail, return and are replaced',
    ownRule: unscored(redis.rules['quorum-detects']),
    script: [
      questions,
      crash('a'),
      crash('c'),
      questions,
      notice,
      questions,
      restart('a'),
      redis.synchronise,
      questions,
      reboot('s1'),
      questions,
      ask('s2', redis.send('s1', { type: 'hello', master: 'b', configEpoch: 1, currentEpoch: 1 })),
      questions,
    ],
  }),
];
