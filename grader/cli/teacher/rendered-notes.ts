/** The lecture notes for a lab's page, where no built site exists. */
import { isChapterFolder } from '../../grading/loader/chapters.ts';
import type { Served } from '../../web/lab/serve.ts';

/** Renders them on demand. Figures take seconds, so a chapter gets them only when it is opened. */
export function renderedFiles(root: string): Served['siteFile'] {
  const load = async () => new (await import('../../teacher/site/publisher.ts')).Publisher(root);
  const built = new Map<string, Promise<ReadonlyMap<string, string | Uint8Array>>>();
  let publisher: ReturnType<typeof load> | undefined;
  return async (path) => {
    const [folder = ''] = /^[\w-]+(?=\/)/.exec(path) ?? [];
    const chapter = isChapterFolder(folder) ? folder : '';
    publisher ??= load();
    const files =
      built.get(chapter) ??
      publisher.then(async (it) => (await it.build({ readers: 'instructors', day: it.dayOf() }, chapter)).files);
    built.set(chapter, files);
    return (await files).get(path);
  };
}
