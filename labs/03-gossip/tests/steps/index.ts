/** The checks of the lesson's steps. They earn no points, and tell you which step is next. */

import { antiEntropy } from './anti-entropy.ts';
import { certificates } from './death-certificates.ts';
import { directMail } from './direct-mail.ts';
import { rumours } from './rumour-mongering.ts';

export const stepChecks = [...directMail, ...antiEntropy, ...rumours, ...certificates];
