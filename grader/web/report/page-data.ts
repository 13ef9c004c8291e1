/** What `html.ts` writes into a page, for `page.browser.ts`. */
import type { Run } from '../../views/reports/event-filter.ts';
import type { TopicEntries } from '../../views/reports/topic-entries.ts';
import type { ShownReport } from './report-host.ts';

export type ReportPageData =
  /** `chosen`: the id of the topic to start with. */
  | {
      readonly kind: 'report';
      readonly shown: ShownReport;
      readonly chosen: string | undefined;
    }
  | { readonly kind: 'run'; readonly run: Run; readonly entries: TopicEntries; readonly files: ShownReport['files'] };
