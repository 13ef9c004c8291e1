import { expect, test } from 'vitest';
import { UsageError } from '#grading';
import { labWithEtcd, loadEtcd } from '../../../../grader/cluster/etcd.ts';

test('without Go, the error says what is missing and that no points depend on it', async () => {
  const loading = loadEtcd(labWithEtcd(), { PATH: import.meta.dirname });
  await expect(loading).rejects.toBeInstanceOf(UsageError);
  await expect(loading).rejects.toThrow(/`go` was not found.*needs Go 1\.24.*No points depend on it/);
});
