import { redisCli } from '#dev/redis';
import { describeClient } from './gateway.fixture.ts';

describeClient('redis-cli', async (port, words) => (await redisCli(port, ...words)) || null);
