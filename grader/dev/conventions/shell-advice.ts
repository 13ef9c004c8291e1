/** Finds commands in guides and messages that a POSIX shell accepts, but Windows PowerShell 5.1 does not. */

/** A command and its first arguments. It ends with its code span, its string, its line or a comment. */
const command = String.raw`\b(?:np[mx] [a-z]|git [a-z]|node [-\w]|redis-cli |cd \S)(?:"[^"\n]*"|[^\`'"\n#])*?`;
/** Where a command starts: in a code span, after "run:", or on a line of its own. */
const start = String.raw`(?:\`|[Rr]un:? |^ *)`;

const mistakes: readonly (readonly [pattern: string, instead: string])[] = [
  [String.raw`${command} (?:&&|\|\|) `, 'give one command per line'],
  [`${command} [12]?(?:>>?|<) `, 'use an option such as --out, because `>` writes UTF-16 and `<` is reserved'],
  [String.raw`${command} \| (?:grep|head|tail|wc|less|sed|awk|xargs|jq)\b`, 'do without this program'],
  [String.raw`${command} (?:@\w|[^\s\`'"]+,[^\s\`'"])`, 'put an argument with a comma or a leading @ in quotes'],
  [String.raw`${command}(?: ~/|/dev/null| \\$)`, 'use a relative path, and a single line'],
  [String.raw`\b[A-Z][A-Z_]+=\S+ (?:np[mx]|node)\b|\bexport [A-Z_]+=`, 'say "set the environment variable"'],
  [String.raw`${start}(?:rm -\w*f|cp -\w\w|mkdir (?:-p )?[\w.]*/\S* [\w.]*/|mkdir -p|ln -s)`, 'say it in words'],
  [String.raw`${start}(?:chmod|touch|unzip|openssl|sudo) [-\w]+ ?[-\w.]*[^ a-z,.]`, 'say it in words'],
];
const patterns = mistakes.map(([pattern, instead]) => [new RegExp(pattern), instead] as const);

/** A command may be for one kind of system if the text says so within this many lines. */
const NEAR = 4;

/** One sentence for each mistake, starting with the number of its line. */
export function shellMistakes(text: string): string[] {
  const lines = text.split('\n');
  const isExplained = (place: number) =>
    lines.slice(Math.max(0, place - 1), place + NEAR + 1).some((line) => /PowerShell|Debian|Linux/.test(line));
  return lines.flatMap((line, place) => {
    // The value of a template's expression is one word.
    const words = line.replace(/\$\{(?:[^{}]|\{[^{}]*\})*\}/g, 'X');
    const found = patterns.find(([pattern]) => pattern.test(words));
    return found === undefined || isExplained(place) ? [] : `${place + 1}: ${found[1]}`;
  });
}
