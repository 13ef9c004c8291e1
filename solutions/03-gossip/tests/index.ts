/**
 * The hidden tests of lab 03. Only the schedules are secret: the rules are in `labs/03-gossip/tests/rules/`, where
 * students can read them. Add a new rule there, with one accepted and one violating history in `rules.txt`.
 */
import type { Test } from '#course';
import { antiEntropyTests } from './anti-entropy.ts';
import { certificateTests } from './certificates.ts';
import { mailTests } from './mail.ts';
import { rumourTests } from './rumours.ts';

export const hiddenTests: readonly Test[] = [...mailTests, ...antiEntropyTests, ...rumourTests, ...certificateTests];
