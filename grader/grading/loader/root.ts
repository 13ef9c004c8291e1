/** Where the kit and the course are. */
import { fileURLToPath } from 'node:url';

/** The folder that contains grader/. */
export const kitRoot = fileURLToPath(new URL('../../..', import.meta.url));

/** The folder that contains labs/, solutions/ and lectures/. */
export const courseRoot = kitRoot;
