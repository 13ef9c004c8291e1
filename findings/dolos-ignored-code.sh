#!/usr/bin/env bash
# A template to ignore counts all the same if it is added first; added last, it makes similarity depend on the order of a pair.
#
# Package: @dodona/dolos-core 1.2.1.
# An index marks the template's fingerprints as ignored, but does not look at that mark when it adds a file. And a pair
# takes the left file's number of ignored fingerprints for both sides. Here two files share all their own code, and only
# one of them has kept the template.
# Expected: one figure, near 1, in all four cases. Output:
#> template added first: 0.66 and 0.66
#> template added last: 1.92 and 0.66
# Why it matters: a teacher who ignores the starter code gets a ranking that depends on the order of calls and of
# submissions, with no error. Add the template last, and count the sets `shared` of the two entries yourself.
set -euo pipefail
script=$(realpath "$0")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

echo '{ "type": "module" }' >package.json
npm install --loglevel=error --no-audit --no-fund --ignore-scripts @dodona/dolos-core@1.2.1 >install.txt
cat >pair.js <<'END'
import { File, FingerprintIndex, Region, TokenizedFile } from '@dodona/dolos-core';

const words = (stem, count) => Array.from({ length: count }, (_, n) => `${stem}${n}`);
const fileOf = (tokens) =>
  new TokenizedFile(new File('', ''), tokens, tokens.map((_, row) => new Region(row, 0, row, 1)));
const [template, own] = [words('given', 100), words('own', 100)];
for (const when of ['first', 'last']) {
  const [kept, deleted] = [fileOf([...template, ...own]), fileOf(own)];
  const index = new FingerprintIndex(5, 1);
  if (when === 'first') index.addIgnoredFile(fileOf(template));
  index.addFiles([kept, deleted]);
  if (when === 'last') index.addIgnoredFile(fileOf(template));
  const figures = [index.getPair(kept, deleted), index.getPair(deleted, kept)].map((it) => it.similarity.toFixed(2));
  console.log(`template added ${when}: ${figures.join(' and ')}`);
}
END
node pair.js | tee seen.txt
diff <(sed -n 's/^#> //p' "$script") seen.txt
