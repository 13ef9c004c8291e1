/** The differential test on many more programs. A failure is shrunk to few bodies. */
import fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { openJudge } from '../../grading/judge/workers/open-judge.ts';
import { comparing, toolsOf } from './one-meaning.fixture.ts';
import { anyBody, filesOf } from './one-meaning-programs.fixture.ts';

const judge = openJudge({ workers: 1 });
afterAll(() => judge.close());
const tools = toolsOf(judge);

test.each(Object.entries(tools))('%s agrees with Node', async (_, run) => {
  const agrees = async (bodies: string[]) => {
    expect(await run(comparing(filesOf(bodies)))).toContain(`all ${bodies.length} agree`);
  };
  await fc.assert(fc.asyncProperty(fc.array(anyBody, { maxLength: 60, size: 'max' }), agrees), { numRuns: 30 });
});
