/** A sweep for lab 00, which has none. One client asks one question, and meets a condition. */
import { conditions, disturbed, type Sweep } from '#course';
import * as warmUp from '#lab/00-warm-up';

const { cut, idle, slow } = conditions;

export const outages: Sweep = warmUp.partB.sweep({
  id: 'outages',
  title: 'one question during an outage',
  properties: [warmUp.answeredOnce, warmUp.everyQuestionAnswered],
  dimensions: {
    condition: [idle, slow('s', 20), cut({ to: 's' }), cut({ from: 's' })],
    duration: [10, 5000],
  },
  world({ condition, duration }) {
    const requests = [{ at: 5, node: 'c1', request: warmUp.question('q1') }];
    const { plan } = warmUp.world(1, { requests, healAt: duration, until: duration + 2000 });
    return { plan: disturbed(plan, condition.during(0, duration)) };
  },
});
