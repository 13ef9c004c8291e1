#!/usr/bin/env node
// A package of its own: for a command of the root package, npx reads every installed package first, which takes twice its time.
import '../bin.mjs';
