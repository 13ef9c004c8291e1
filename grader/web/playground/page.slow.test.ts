import { labFolders } from '../../grading/loader/labs.ts';
import { testPlaygrounds } from './page.fixture.ts';

testPlaygrounds(labFolders());
