/** The kit's version, and the settings that it passes on to the repositories that it creates. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { kitRoot } from './root.ts';

/** The changelog says which versions can change points. */
export const kitVersion = (): string => JSON.parse(readFileSync(join(kitRoot, 'package.json'), 'utf8')).version;

/**
 * For a course folder and a student copy. They are not copied from disk, because `npm pack` leaves out the kit's, and a
 * teacher's .npmrc may contain a password.
 */
export const dotFiles = {
  '.npmrc': `\
# Before \`npm ci\` there is no command \`lockstep\` here, and npx must not fetch some other package of that name.
yes=false
`,
  '.gitignore': `\
node_modules/
.lockstep/
.course-key
*-results/
.DS_Store
._*
Thumbs.db
[Dd]esktop.ini
*~
.*.swp
`,
  '.gitattributes': `\
# The same bytes on every system: golden files are compared exactly, and shell scripts break with CRLF.
* text=auto eol=lf

# These have checksums, so Git must not convert them.
*.lockstep -text
*.gz binary
*.png binary
*.zip binary
`,
};
