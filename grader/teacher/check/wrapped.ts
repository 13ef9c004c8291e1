const WIDTH = 120;

/** A paragraph of Markdown, in lines that each begin with `prefix`. */
export function wrapped(paragraph: string, prefix = ''): string {
  const [first = '', ...words] = paragraph.split(' ');
  const lines = [prefix + first];
  for (const word of words) {
    // At the start of a line, these would begin a list, a heading or a nested quote, so they take a word along.
    const line = lines.pop() ?? '';
    const cut = /^([-+*>#]|\d+[.)])$/.test(word) ? line.lastIndexOf(' ') : line.length;
    if (line.length + 1 + word.length <= WIDTH) lines.push(`${line} ${word}`);
    else lines.push(line.slice(0, cut), prefix + `${line.slice(cut)} ${word}`.slice(1));
  }
  return lines.join('\n');
}
