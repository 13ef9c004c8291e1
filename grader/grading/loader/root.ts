/** The course's root folder. It is located relative to this file, never to the working directory. */
import { fileURLToPath } from 'node:url';

/** The folder that contains labs/, solutions/, lectures/ and grader/. */
export const projectRoot = fileURLToPath(new URL('../../..', import.meta.url));
