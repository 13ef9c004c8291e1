#!/usr/bin/env node
// Plain JavaScript, so that an old Node or a missing `npm ci` gives a clear message instead of a stack trace.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number);

if (major < 20 || (major === 20 && minor < 19)) {
  console.error(`Lockstep needs Node.js 20.19 or newer; this is ${process.versions.node}.`);
  console.error(
    'Install a current version from https://nodejs.org (or `nvm install 20`), then run the same command again.',
  );
  process.exitCode = 2;
} else {
  const { importSource, loadStart } = await import('./load.mjs');
  const cli = await loadStart().catch((error) => {
    if (process.env.LOCKSTEP_DEBUG) throw error;
    console.error(`Lockstep cannot start: ${error.message.trim().split('\n').slice(0, 2).join(' ')}`);
    console.error('Usually the packages it needs are missing, or were installed on another system.');
    console.error('Run `npm ci` once in its folder (where package.json is), then run the same command again.');
    process.exitCode = 2;
  });
  await cli?.start(importSource);
}
