/** The lecture notes for a lab's page, where no built site exists. */
import type { Publisher } from '../../teacher/site/publisher.ts';
import type { SiteBuild } from '../../teacher/site/site-build.ts';
import type { ServeOptions } from '../../web/lab/serve.ts';

/** Builds each file when it is requested. Nothing watches the sources, so they are read again for each page. */
export function renderedFiles(root: string): ServeOptions['siteFile'] {
  let publisher: Publisher | undefined;
  let build: SiteBuild | undefined;
  return async (path) => {
    const site = await import('../../teacher/site/publisher.ts');
    publisher ??= new site.Publisher(root);
    if (build === undefined || path.endsWith('.html') || path.endsWith('-lesson.json')) {
      publisher.forget();
      build = publisher.open({ readers: 'instructors', day: publisher.dayOf() });
    }
    return build.file(path);
  };
}
