/** The worker's end of a `WorkerClient`. */

import { errorMessage } from '../../grading/course/errors.ts';
import type { Message } from './worker-client.browser.ts';

export const tell = (message: Message): void => postMessage(message);

export function answerCommands<Command>(answer: (command: Command) => unknown): void {
  addEventListener('message', async ({ data }: MessageEvent<Command>) => {
    try {
      tell({ kind: 'done', reply: await answer(data) });
    } catch (error) {
      tell({ kind: 'error', text: errorMessage(error) });
    }
  });
}
