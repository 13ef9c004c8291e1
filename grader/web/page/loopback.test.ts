import { once } from 'node:events';
import { type IncomingMessage, type OutgoingHttpHeaders, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, expect, test } from 'vitest';
import { listenOnLoopback } from './loopback.ts';

const listen = () => listenOnLoopback(0, 'serve', (path, response) => response.end(path));
const server = await listen();
afterAll(() => server.close());

async function answerTo(path: string, headers: OutgoingHttpHeaders = {}, method = 'GET') {
  const sent = request(new URL(path, server.address), { headers, method }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return { status: response.statusCode, headers: response.headers, body: await text(response) };
}

const link = { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate' };

test.each<[string, OutgoingHttpHeaders, number]>([
  ['a.js', { 'sec-fetch-site': 'same-origin' }, 200],
  ['', link, 200],
  ['/a.js', {}, 404],
  ['/', {}, 404],
  ['/', link, 404],
  ['a.js', { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' }, 403],
  ['a.js', { 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' }, 403],
  ['a.js', { origin: 'http://localhost:1' }, 403],
  ['a.js', { host: 'example.invalid' }, 403],
  ['a.js', { host: 'localhost.example.invalid' }, 403],
  ['/', { host: 'not-localhost' }, 403],
])('"%s" with %j gets %i, in an answer that does not reveal the secret path', async (path, headers, status) => {
  const answer = await answerTo(path, headers);
  expect(answer).toMatchObject({
    status,
    headers: { 'cross-origin-resource-policy': 'same-origin', 'referrer-policy': 'same-origin' },
  });
  expect(JSON.stringify(answer)).not.toContain(server.base.slice(1, -1));
});

test('another site may link to a page, but not submit a form to it', async () => {
  expect(await answerTo('', link, 'POST')).toMatchObject({ status: 403 });
});

test("only the whole secret path opens a server, and another server's does not", async () => {
  const other = await listen();
  await other.close();
  for (const path of [other.base, `${server.base.slice(0, -2)}/`, `/a${server.base}`])
    expect(await answerTo(path), path).toMatchObject({ status: 404 });
});

test.each([
  ['', 'index.html'],
  ['a/?b=c/d', 'a/index.html'],
  ['a%20b.js', 'a b.js'],
  ['100%.js', '100%.js'],
])('"%s" asks for the file "%s"', async (path, body) => {
  expect(await answerTo(path)).toMatchObject({ body });
});
