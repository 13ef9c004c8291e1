import { labFolders } from '../../../grading/loader/labs.ts';
import { testSheets } from './quiz.fixture.ts';

testSheets(labFolders());
