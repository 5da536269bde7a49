#!/usr/bin/env node
// This launcher exists before the first build, so that a fresh workspace install can link it.
import '../dist/node/cli.js';
