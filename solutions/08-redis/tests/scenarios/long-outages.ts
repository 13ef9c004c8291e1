/** A master is down for a long time. Some mistakes show only after a counter or a list has had time to grow. */
import { type NodePlan, script } from '#course';
import * as redis from '#lab/08-redis';

const { crash, restart, wait } = script;
const { recovery, PERIOD } = redis;

const longOutage = (part: 'B' | 'C', nodes: NodePlan[], ending: 'one-master' | 'one-owner') =>
  recovery({
    part,
    id: `${ending}-after-long-outage`,
    title: 'a master runs for 50 periods, and is down for 120',
    nodes,
    script: [wait(50 * PERIOD), crash('a1'), wait(120 * PERIOD), restart('a1'), wait(12 * PERIOD)],
  });

const three = ['a1', 'a2', 'a3'];

export const longOutages = [
  longOutage('B', [...redis.servers(three), ...redis.sentinels(1, three)], 'one-master'),
  longOutage('C', redis.cluster(redis.shardsOf([2, 1, 1])), 'one-owner'),
];
