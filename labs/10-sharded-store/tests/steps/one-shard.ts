/** The checks of part A: transactions on one shard. */
import { lessonStep, script } from '#course';
import * as lab from '../index.ts';
import { awaitCopies, inA, LATER, lateCopies, named, readEach } from './common.ts';

const { cut, heal, reboot, wait } = script;
const { MOMENT, PERIOD, append, get, remove } = lab;

export const oneShard = [
  ...lessonStep('A1', 'Execute', 'group.ts', [
    inA('There and back', {
      title: 'a get on each of two shards',
      script: (store) => readEach(store, 'a/x', 'b/x'),
    }),
    inA('Changing a list that is also a result', {
      title: 'one append',
      script: (store) => store.commit('c1', append('a/x')),
    }),
    named('Running the ops', 'first-transactions'),
    named('There and back', 'only-shard-a'),
    named('There and back', 'only-shard-b'),
  ]),
  ...lessonStep('A2', 'Retry', 'group.ts', [
    inA('Trying again', {
      title: "a client's first few messages are lost",
      script: (store) => [
        cut({ from: 'c1' }),
        store.start('c1', append('a/x')),
        wait(3.5 * PERIOD),
        heal(),
        store.finish(),
      ],
    }),
    named('One session for each client', 'lost-reply'),
    named('Recognising only the latest request', 'falling-ids'),
    inA('Recognising only the latest request', {
      title: "a request arrives again after its client's next one",
      ...lateCopies({ from: 'c1' }),
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.commit('c1', append('a/x')),
        awaitCopies(),
        readEach(store, 'a/x'),
      ],
    }),
    inA('Forgetting a request that changed nothing', {
      title: 'a delete of an empty key arrives again after an append',
      ...lateCopies({ from: 'c1' }),
      script: (store) => [
        store.commit('c1', remove('a/x')),
        store.commit('c2', append('a/x')),
        awaitCopies(),
        readEach(store, 'a/x'),
      ],
    }),
    inA('Taking any reply for the answer', {
      title: 'a reply arrives again during the next request',
      ...lateCopies({ to: 'c1' }),
      script: (store) => [
        store.commit('c1', append('a/x')),
        wait((LATER - 3) * PERIOD),
        cut({ from: 'c1' }),
        store.start('c1', get('a/x')),
        wait(6 * PERIOD),
        heal(),
        store.finish(),
      ],
    }),
  ]),
  ...lessonStep('A3', 'Fail over', 'group.ts', [
    inA('What a snapshot may contain', {
      title: 'a group fails over between an append and a get',
      script: (store) => [store.commit('c1', append('a/x')), reboot('g1'), wait(MOMENT), readEach(store, 'a/x')],
    }),
    named('Restoring only the data', 'first-failover'),
    inA('Restoring only the data', {
      title: 'an append arrives again after a delete and a failover',
      ...lateCopies({ from: 'c1' }),
      script: (store) => [
        store.commit('c1', append('a/x')),
        store.commit('c2', remove('a/x')),
        reboot('g1'),
        wait(MOMENT),
        awaitCopies(),
        readEach(store, 'a/x'),
      ],
    }),
  ]),
];
