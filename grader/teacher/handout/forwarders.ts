/** Keeps the command working in a student copy that was first handed out when it was in grader/tools/cli/. */
import type { Files } from '../../student/hand-in/files.ts';

const note = '// The command has moved to grader/cli/. Copies that were installed before the move still start here.';

export const forwarders: Files = new Map([
  // `npx lockstep` runs this until the next `npm ci`.
  ['grader/tools/cli/command/index.mjs', `#!/usr/bin/env node\n${note}\nimport '../bin.mjs';\n`],
  // A running `watch` restarts with this, and a student's editor settings may name it.
  ['grader/tools/cli/bin.mjs', `#!/usr/bin/env node\n${note}\nimport '../../cli/bin.mjs';\n`],
  // The old bin.mjs imports this after it has finished an interrupted update.
  ['grader/tools/cli/load.mjs', `${note}\nexport * from '../../cli/load.mjs';\n`],
]);
