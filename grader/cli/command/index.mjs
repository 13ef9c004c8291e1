#!/usr/bin/env node
// The student copy's command. It is a separate package because, for a command of the root package, npx first reads
// every installed package, which doubles its startup time.
import '../bin.mjs';
