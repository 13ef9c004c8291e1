import { expect, test } from 'vitest';
import { type Prerequisite, provide } from './prerequisites.ts';

/** On a machine where only the command "works" installs anything. */
async function outcomeOf(wasPresent: boolean, command: string | undefined) {
  const commands: string[] = [];
  const isPresent = () => wasPresent || commands.includes('works');
  const needed: Prerequisite = { name: 'A tool', isPresent, command, advice: 'Do this.\nOr that.' };
  const missing = await provide([needed], (it) => commands.push(it));
  return { commands, missing };
}

const advice = ['A tool\n  Do this.\n  Or that.'];

test('a program that is present is left alone', async () => {
  expect(await outcomeOf(true, 'works')).toEqual({ commands: [], missing: [] });
});

test('a missing program is installed where that is allowed', async () => {
  expect(await outcomeOf(false, 'works')).toEqual({ commands: ['works'], missing: [] });
});

test('otherwise, or if the installation fails, the user is told how to install it', async () => {
  expect(await outcomeOf(false, undefined)).toEqual({ commands: [], missing: advice });
  expect(await outcomeOf(false, 'fails')).toEqual({ commands: ['fails'], missing: advice });
});
