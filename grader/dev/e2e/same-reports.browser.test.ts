/** One lab in Chromium. All labs take several minutes, so they are in `same-reports.slow.test.ts`. */
import { openInChromium, testSameReports } from './same-reports.fixture.ts';

testSameReports(openInChromium, ['00-warm-up']);
