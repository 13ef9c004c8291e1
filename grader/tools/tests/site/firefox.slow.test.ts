import { launchFirefox } from '#dev/firefox';
import { testSameReports } from './same-reports.fixture.ts';

testSameReports(launchFirefox);
