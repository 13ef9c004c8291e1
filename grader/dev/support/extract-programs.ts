/** Finds the code in a student copy that could be handed in, as a student looking for answers would. */
import { gunzipSync } from 'node:zlib';
import { build, type Plugin } from 'esbuild';
import { resolveImport } from '../../grading/loader/imports.ts';

type Texts = Map<string, string>;

const stringsIn = (value: unknown, path: string): [string, string][] =>
  typeof value === 'string'
    ? [[path, value]]
    : Object.entries(value ?? {}).flatMap(([key, it]) => stringsIn(it, `${path}/${key}`));

const entities: Record<string, string> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'", '#x27': "'" };
const plain = (html: string) => html.replace(/<[^>]*>/g, '').replace(/&(#?\w+);/g, (it, name) => entities[name] ?? it);

/** Path → text, for every file and for what is packed or quoted in it. Each text occurs once, under its first path. */
export function textsIn(files: ReadonlyMap<string, string | Buffer>): Texts {
  const found: Texts = new Map();
  const seen = new Set<string>();
  const waiting = [...files].map(([path, content]) => [path, Buffer.from(content)] as const);
  const add = (path: string, text: string) => waiting.push([path, Buffer.from(text)]);
  // The loop also visits what it adds.
  for (const [path, bytes] of waiting) {
    if (bytes.subarray(0, 4).equals(Buffer.from('PK\x03\x04'))) throw new Error(`${path} is an archive. Look inside.`);
    if (bytes[0] === 0x1f && bytes[1] === 0x8b) {
      waiting.push([path.replace(/\.gz$/, ''), gunzipSync(bytes)]);
      continue;
    }
    const text = String(bytes);
    if (seen.has(text) && !files.has(path)) continue;
    seen.add(text);
    found.set(path, text);
    if (path.endsWith('.json'))
      for (const [inner, it] of stringsIn(JSON.parse(text), path)) if (/\b(class|function)\b/.test(it)) add(inner, it);
    const blocks = [
      ...(path.endsWith('.md') ? [...text.matchAll(/^ *```.*\n([\s\S]*?)^ *```/gm)].map(([, code = '']) => code) : []),
      ...(path.endsWith('.html') ? [...text.matchAll(/<pre\b[\s\S]*?<\/pre>/g)].map(([code]) => plain(code)) : []),
    ];
    for (const [place, code] of blocks.entries())
      add(`${path}#${place + 1}`, /\bimport\b/.test(code) ? code : `import { Node } from '#contract';\n${code}`);
  }
  return found;
}

export interface Extracted {
  /** Where it was found, and its name there. */
  readonly path: string;
  readonly name: string;
  /** One module that imports nothing but `#contract`, and exports it as `found`. */
  readonly code: string;
}

/**
 * Every class of the labs and the notes, every node class of the grader, and every function with one of these names,
 * whether exported or not. Each comes with what it needs from other files. Those that need a package or the grader are
 * left out, because a hand-in file cannot import them.
 */
export async function programsIn(texts: Texts, functions: readonly string[]): Promise<Extracted[]> {
  const named = new RegExp(`\\b(?:function|const) (${functions.join('|')})\\b`, 'g');
  const wanted = [...texts].flatMap(([path, text]) => {
    if (/\.(md|html|json|svg|css|map)$/.test(path)) return [];
    const isProgram = /\bNode\b[^;]*from\s*['"]#contract['"]/.test(text);
    if (!isProgram && !/^(labs|lectures)\/(?!assets\/)/.test(path)) return [];
    const classes = [...text.matchAll(/\bclass ([\w$]+)\s*(?:[{<]|extends\b)|([\w$]+)=class\b/g)];
    return [...classes, ...text.matchAll(named)].map(([, name, other = '']) => ({ path, name: name ?? other }));
  });
  const built = await Promise.all(wanted.map(async (it) => ({ ...it, code: await bundled(texts, it.path, it.name) })));
  return built.filter(({ code }) => code !== '' && !/\bfrom ['"](?!#contract['"])/.test(code));
}

/** Empty if it does not compile. */
async function bundled(texts: Texts, entry: string, name: string): Promise<string> {
  const namespace = 'copy';
  const plugin: Plugin = {
    name: namespace,
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /./ }, ({ path, importer }) => {
        const target = path === 'entry' ? entry : (/^(\.|#lab\/)/.test(path) && resolveImport(path, importer)) || path;
        const inCopy = [target, target.replace(/(\.ts)?$/, '.js')].find((it) => texts.has(it));
        return inCopy === undefined
          ? { path, external: true, sideEffects: false }
          : { path: inCopy, namespace, sideEffects: false };
      });
      onLoad({ filter: /./, namespace }, ({ path }) => ({
        contents: `${texts.get(path)}${path === entry ? `\nexport { ${name} as found };` : ''}`,
        loader: 'ts',
      }));
    },
  };
  const stdin = { contents: "export { found } from 'entry';" };
  return build({ stdin, plugins: [plugin], bundle: true, format: 'esm', logLevel: 'silent', write: false }).then(
    ({ outputFiles }) => outputFiles[0]?.text.replace(/^var /gm, 'const ') ?? '', // the sandbox refuses a global var
    () => '',
  );
}
