import { expect, test } from 'vitest';
import { Node } from '#contract';

test.each(['onStart', 'onRequest', 'onMessage', 'onTimer'])('a node can assign its own %s, again and again', (name) => {
  const node = Object.create(Node.prototype);
  for (const role of ['follower', 'leader']) {
    node[name] = () => role;
    expect(node[name]()).toBe(role);
  }
  expect(Object.create(Node.prototype)[name]()).toBeUndefined();
});
