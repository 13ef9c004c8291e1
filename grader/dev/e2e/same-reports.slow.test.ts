/** Every lab, in two browsers. */
import { describe } from 'vitest';
import { openInFirefox } from '#dev/firefox';
import { labFolders } from '../../grading/loader/labs.ts';
import { openInChromium, testSameReports } from './same-reports.fixture.ts';

describe('Chromium', () => testSameReports(openInChromium, labFolders()));
describe('Firefox', () => testSameReports(openInFirefox, labFolders()));
