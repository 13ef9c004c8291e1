/** Each barrier hides the absence of the next one from a hostile program, so this checks the calls themselves. */
import { expect, test, vi } from 'vitest';
import { openGuestChannel } from '../process/guest-channel.ts';
import { withdrawHost } from '../process/withdraw-host.ts';
import { loadSealed, sealRealm } from './load.ts';
import { serveGuest } from './serve.ts';

vi.mock(import('../process/guest-channel.ts'), () => ({ openGuestChannel: vi.fn() }));
vi.mock(import('../process/withdraw-host.ts'), () => ({ withdrawHost: vi.fn() }));
vi.mock(import('./load.ts'), () => ({ loadSealed: vi.fn(), sealRealm: vi.fn() }));

test("a guest seals its realm and removes Node's globals before it reads a program", () => {
  const load = { kind: 'load', program: { code: 'code', stateless: false } };
  const readCommand = vi.fn().mockReturnValueOnce(load).mockReturnValueOnce({ kind: 'end of the test' });
  vi.mocked(openGuestChannel, { partial: true }).mockReturnValue({ readCommand, write() {} });
  expect(() => serveGuest({ lab: '', public: [], hidden: [] })).toThrow('end of the test');
  expect(sealRealm).toHaveBeenCalledBefore(readCommand);
  expect(withdrawHost).toHaveBeenCalledBefore(readCommand);
  expect(loadSealed).toHaveBeenCalledWith('code', false);
});
