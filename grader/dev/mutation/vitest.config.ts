/** The configuration with which Stryker runs the tests that `main.ts` names in `MUTATION_TESTS`. */
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { reusedThreads } from './reused-threads.ts';

const tests = process.env.MUTATION_TESTS?.split(',') ?? [];

class InListedOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification) => tests.findIndex((test) => moduleId.endsWith(test));
    return files.toSorted((a, b) => placeOf(a) - placeOf(b));
  }
}

export default defineConfig({
  plugins: [
    {
      name: reusedThreads.name,
      // Stryker overrides the option `pool`, so this sets it afterwards.
      configureVitest({ project }) {
        project.config.pool = reusedThreads.name;
        project.config.poolRunner = reusedThreads;
      },
    },
  ],
  test: {
    include: tests,
    sequence: { sequencer: InListedOrder },
    setupFiles: ['grader/dev/support/fixed-seed.ts', fileURLToPath(new URL('./no-shrinking.ts', import.meta.url))],
    cache: false,
    reporters: [{}],
    // A test that failed because the machine was busy would count as a kill.
    testTimeout: 0,
    hookTimeout: 0,
  },
});
