import { labFolders } from '#grading';
import { testSheets } from './quiz.fixture.ts';

testSheets(labFolders());
