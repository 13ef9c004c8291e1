/** Downloads the site's assets, and drives the compiler's worker. A lab's page and a challenge's both use it. */
import type { Static, TSchema } from '@sinclair/typebox';
import { matches } from '../../grading/judge/checked.ts';
import { WorkerClient } from '../page/worker-client.browser.ts';
import type { CompilerCommand } from './lab-data.ts';

export const matching = <Schema extends TSchema>(schema: Schema) => ({
  isReply: (reply: unknown): reply is Static<Schema> => matches(schema, reply),
});

export class Downloads {
  private readonly urlOf: (path: string) => string;
  private readonly blobs = new Map<string, Promise<Blob>>();

  /** `urlOf` gets a path in the site's assets/. */
  constructor(urlOf: (path: string) => string) {
    this.urlOf = urlOf;
  }

  /** An asset of all labs, unpacked. A server may already have done that, by labelling a .gz file as compressed. */
  async editorAsset(name: string): Promise<Blob> {
    const blob = await this.download(`editor/${name}`);
    const [first, second] = new Uint8Array(await blob.slice(0, 2).arrayBuffer());
    const isPacked = first === 0x1f && second === 0x8b;
    const content = isPacked
      ? await new Response(blob.stream().pipeThrough(new DecompressionStream('gzip'))).blob()
      : blob;
    return content.slice(0, content.size, 'text/javascript');
  }

  download(path: string): Promise<Blob> {
    const blob =
      this.blobs.get(path) ??
      fetch(this.urlOf(path))
        .then((response) => (response.ok ? response.blob() : Promise.reject()))
        .catch(() => {
          this.blobs.delete(path); // so that the next attempt tries again
          throw new Error(
            location.protocol === 'file:'
              ? 'A page that is opened from disk cannot run programs. Put the site on a web server, or run: npx lockstep lectures'
              : `The page could not download ${path}. Check your connection, and try again. Your code is safe.`,
          );
        });
    this.blobs.set(path, blob);
    return blob;
  }
}

export const compilerClient = (downloads: Downloads) =>
  new WorkerClient<CompilerCommand>(async () => {
    const [script, wasm] = await Promise.all([
      downloads.editorAsset('compiler.js'),
      downloads.editorAsset('esbuild.wasm.gz'),
    ]);
    return { script, first: { kind: 'load', wasm: await WebAssembly.compile(await wasm.arrayBuffer()) } };
  });
