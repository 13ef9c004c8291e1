import { launchChromium } from '#dev/chromium';
import { testSameReports } from './same-reports.fixture.ts';

testSameReports(launchChromium);
