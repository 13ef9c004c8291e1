import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { courseOf } from '#dev/tiny-course';
import { files, MEGABYTES_MAX, megabytesIn } from './packages.fixture.ts';

test.each(['', '--os=win32 --cpu=x64 --ignore-scripts', '--os=darwin --cpu=arm64 --ignore-scripts'])(
  'a copy with every lab installs without a warning: npm ci %s',
  { timeout: 600_000 },
  (flags) => {
    const cwd = courseOf(Object.fromEntries(files));
    const { status, stderr } = spawnSync(`npm ci --no-audit --engine-strict ${flags}`, {
      cwd,
      shell: true,
      encoding: 'utf8',
    });
    expect([status, stderr.match(/^npm (warn|error).*/gim)]).toEqual([0, null]);
    expect(megabytesIn(cwd)).toBeLessThanOrEqual(MEGABYTES_MAX);
  },
);
