/** Checks every page. `site.browser.test.ts` checks a page for each kind of markup. */
import { paths, testPages } from './site.fixture.ts';

testPages(paths);
