/** Part D's storm with a replica that gets no writes and reports nothing for a long time, but sends heartbeats. */
import { filters, type Storm } from '#course';
import * as redis from '#lab/08-redis';

const moves = redis.stormOf({ part: 'D', id: 'silent-replicas', seeds: 4 });

export const silentReplicas: Storm = {
  ...moves,
  title: 'slots move while a replica can neither replicate nor report, although its heartbeats arrive',
  world(draw, has) {
    const world = moves.world(draw, has);
    const { network, healAt = 0 } = world.plan;
    const replica = draw.pick(['a2', 'b2'], 'silent replica');
    // The move starts about a third of the way to `healAt`, and the time that is left is longer than any `maxLag`.
    const window = [draw.between(0.3, 0.45, 'silence') * healAt, healAt] as const;
    const silence = [
      filters.drop({ ...redis.copiesTo(replica), window }),
      filters.drop({ from: replica, type: ['ack', 'psync'], window }),
    ];
    return {
      ...world,
      plan: { ...world.plan, network: { ...network, filters: [...silence, ...(network.filters ?? [])] } },
    };
  },
};
