import { knownPrograms } from '../../grading/loader/read-program.ts';
import { testRedis } from './redis.fixture.ts';

for (const source of knownPrograms('08-redis'))
  if (source.kind === 'alternative') testRedis(`--alternative ${source.id}`);
