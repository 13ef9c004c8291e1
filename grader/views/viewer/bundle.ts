/** Builds a script or a style sheet for the browser, including everything it imports. */
import { fileURLToPath } from 'node:url';

const built = new Map<string, Promise<string>>();

/** Each entry is built once per process. */
export function bundle(entry: URL): Promise<string> {
  const text = built.get(entry.href) ?? build(fileURLToPath(entry));
  built.set(entry.href, text);
  return text;
}

async function build(file: string): Promise<string> {
  const esbuild = await import('esbuild');
  const { outputFiles } = await esbuild.build({
    entryPoints: [file],
    bundle: true,
    minify: true,
    charset: 'utf8',
    format: 'iife',
    write: false,
    logLevel: 'silent',
  });
  return outputFiles.map(({ text }) => text).join('');
}
