/** Runs the teacher's commands in this process, from their words, on programs that are just their points. */
import '../../teacher/class/gradebook/fake-class.fixture.ts';
import { vi } from 'vitest';
import { testKey } from '#dev/commands';
import { resolveLab } from '../../grading/loader/labs.ts';
import { loadManifest } from '../../grading/loader/load-manifest.ts';
import type { Context } from '../context.ts';
import { fakeContext, sampleCourse } from '../fakes.fixture.ts';
import { main } from '../main.ts';

vi.mock(import('../../teacher/class/grading/graders.ts'), async (original) => {
  const { graders } = await import('../../teacher/class/gradebook/fake-class.fixture.ts');
  return { ...(await original()), localGraders: vi.fn(() => graders) };
});
// The pages would take most of the time.
vi.mock(import('../../web/report/html.ts'), () => ({ renderHtml: async ({ points }) => `${points} points` }));
vi.mock(import('../../teacher/class/results/class-page.ts'), () => ({ classPage: async () => 'the class page' }));

/** Returns the exit code and everything that was printed, on one line. */
export async function runIn(
  root: string,
  words: string | readonly string[],
  changes: Partial<Context> = {},
): Promise<string> {
  const course = async () => ({ ...sampleCourse, root, lab: async (typed: string) => loadManifest(resolveLab(typed)) });
  const context = fakeContext({ cwd: root, env: { LOCKSTEP_KEY: testKey }, course, ...changes });
  const code = await main(typeof words === 'string' ? words.split(' ') : words, context);
  return `${code} ${context.terminal.printed}`.replace(/\s+(! )?/g, ' ');
}
