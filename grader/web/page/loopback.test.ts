import { get, type OutgoingHttpHeaders } from 'node:http';
import { afterAll, expect, test } from 'vitest';
import { listenOnLoopback } from './loopback.ts';

const server = await listenOnLoopback(0, 'serve', (path, response) => response.end(path));
afterAll(() => server.close());

const statusOf = (path: string, headers: OutgoingHttpHeaders) =>
  new Promise((resolve) => get(new URL(path, server.address), { headers }, (it) => resolve(it.resume().statusCode)));

test.each<[string, OutgoingHttpHeaders, number]>([
  ['a.js', { 'sec-fetch-site': 'same-origin' }, 200],
  ['', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' }, 200],
  ['/a.js', {}, 404],
  ['/', {}, 404],
  ['a.js', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }, 403],
  ['a.js', { 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' }, 403],
  ['a.js', { origin: 'http://localhost:1' }, 403],
  ['a.js', { host: 'example.invalid' }, 403],
])('"%s" with %j gets %i', async (path, headers, status) => {
  expect(await statusOf(path, headers)).toBe(status);
});
