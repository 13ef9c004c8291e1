/** Downloads and drives the page's workers: the compiler, the judge and the type checker. */
import type { Static, TSchema } from '@sinclair/typebox';
import type { Asked } from '../../grading/judge/api.ts';
import { isEdited } from '../../grading/loader/program-files.ts';
import type { Files, TestsDone } from '../lab/page-data.ts';
import { Hung, WorkerClient, type Working } from '../page/worker-client.browser.ts';
import { compilerClient, Downloads, matching } from './compiler.browser.ts';
import {
  Built,
  type EntryPoint,
  type JudgeCommand,
  JudgeReply,
  programFromFiles,
  type SiteLabData,
  type TypesCommand,
  type TypesQuestion,
} from './lab-data.ts';

const hungText = (test: string) =>
  `Your program stopped responding${test && ` in the test ${test}`}, so it was terminated. The usual cause is a ` +
  'built-in function with too much to do, such as a regular expression that backtracks. Your code is safe: fix it ' +
  'and grade again.';

export class Workers {
  private readonly data: SiteLabData;
  private readonly downloads = new Downloads((path) => `${this.data.site}assets/${path}?v=${this.data.version}`);
  private readonly compiler = compilerClient(this.downloads);
  private readonly judge = new WorkerClient<JudgeCommand>(async () => ({ script: await this.labAsset('judge.js') }));
  private readonly types = new WorkerClient<TypesCommand>(async () => {
    await this.downloads.download('editor/esbuild.wasm.gz'); // a verdict matters more
    const [script, json] = await Promise.all([
      this.downloads.editorAsset('types.js.gz'),
      this.downloads.editorAsset('types.json.gz'),
    ]);
    return { script, first: { kind: 'load', ...JSON.parse(await json.text()) } };
  });

  constructor(data: SiteLabData) {
    this.data = data;
  }

  /**
   * Loads what the first verdict needs, while the visitor reads. It compiles the skeleton rather than their own code,
   * which may be what crashed the tab last time.
   */
  warmUp(): void {
    const { skeleton, entries } = this.data;
    this.compiler.warmUp({ kind: 'build', program: programFromFiles(this.data, skeleton), entries: entries.judge });
    this.judge.warmUp();
  }

  /** One of this lab's assets, as it is stored. */
  labAsset(name: string): Promise<Blob> {
    return this.downloads.download(`labs/${this.data.manifest.id}/${name}`);
  }

  build(files: Files, entries: readonly EntryPoint[]): Promise<Built> {
    return this.compiler.ask({ kind: 'build', program: programFromFiles(this.data, files), entries }, matching(Built));
  }

  async grade(files: Files, given: Asked, signal: AbortSignal, onProgress: (tests: TestsDone) => void) {
    const { manifest, suiteHash, skeleton, parts, entries } = this.data;
    const built = await this.build(files, entries.judge);
    signal.throwIfAborted();
    const asked = { ...given, parts };
    const edited = manifest.handIn.filter((name) => isEdited(skeleton[name] ?? '', files[name]));
    const command = { manifest, suiteHash, asked, program: programFromFiles(this.data, files), edited, built };
    let running = '';
    const onWorking = ({ test, done, of }: Working) => {
      running = test;
      onProgress({ done, of });
    };
    return this.judge.ask(command, { ...matching(JudgeReply), onWorking, signal }).catch((error) => {
      throw error instanceof Hung ? new Error(hungText(running)) : error;
    });
  }

  askTypes<Schema extends TSchema>(files: Files, question: TypesQuestion, schema: Schema): Promise<Static<Schema>> {
    const { manifest, readOnly } = this.data;
    return this.types.ask({ kind: 'ask', folder: `labs/${manifest.id}/`, files, readOnly, question }, matching(schema));
  }
}
