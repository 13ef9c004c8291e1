#!/usr/bin/env node
// Plain JavaScript, so that an old Node or a missing `npm ci` gives a clear message instead of a stack trace.
import { existsSync, rmSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < 20 || (major === 20 && minor < 19)) {
  console.error(`Lockstep needs Node.js 20.19 or newer; this is ${process.versions.node}.`);
  console.error('Install Node.js 24 from https://nodejs.org (or `nvm install 24`), then run the same command again.');
  process.exitCode = 2;
} else if (await finishUpdate()) {
  const loading = import('./load.mjs').then(({ loadStart }) => loadStart());
  const cli = await loading.catch((error) => {
    if (process.env.LOCKSTEP_DEBUG) throw error;
    console.error(`Lockstep cannot start: ${error.message.trim().split('\n').slice(0, 2).join(' ')}`);
    console.error('Usually the packages it needs are missing, or were installed on another system.');
    console.error('Run `npm ci` once in its folder (where package.json is), then run the same command again.');
    process.exitCode = 2;
  });
  await cli?.start();
}

/**
 * Finishes an interrupted `update` or `update --undo`. Until then, no other file of the grader can be relied on to
 * load, so this uses only the script that the update saved. Returns whether to go on with the command.
 */
async function finishUpdate() {
  const root = new URL('../../', import.meta.url);
  const script = new URL('.lockstep/pending-update.mjs', root);
  if (!existsSync(script)) return true;
  const { plan, writeSteps } = await import(script.href);
  const command = plan.isUndo ? '`update --undo`' : '`update`';
  try {
    const beside = writeSteps(fileURLToPath(root), plan.steps);
    console.error(`${command} was interrupted, and has now been finished.\n${plan.report}`);
    for (const path of beside)
      console.error(`You have edited ${path.replace(/\.new$/, '')} since then, so the course's version is in ${path}.`);
    rmSync(script, { force: true });
  } catch (error) {
    const { code, path, message } = /** @type {NodeJS.ErrnoException} */ (error);
    const why = code === 'ENOSPC' || code === 'EDQUOT' ? 'the disk is full' : message;
    console.error(`${command} was interrupted, and cannot be finished, because ${path} cannot be written: ${why}.`);
    console.error('Nothing is lost. Fix this and run the command again.');
    process.exitCode = 2;
    return false;
  }
  // Going on would undo the update before that one too.
  return !(plan.isUndo && process.argv.includes('--undo'));
}
