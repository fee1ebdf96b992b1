#!/usr/bin/env node
// Starts the command line. Its syntax is old, so that an old Node.js says what it lacks and shows no stack trace.
const path = require("path");

if (parseInt(process.versions.node, 10) >= 26) {
  // kubectl asks the program of this name what to offer for `kubectl lockedcron <TAB>`.
  const name = path.basename(process.argv[1], ".js");
  if (name === "kubectl_complete-lockedcron") process.argv.splice(2, 0, "__complete");
  // The next start takes half the time.
  require("module").enableCompileCache();
  require("./dist/cli.js");
} else {
  console.error(
    `lockedcron needs Node.js 26 or newer. This is Node.js ${process.versions.node}. Install a newer one from https://nodejs.org.`,
  );
  process.exitCode = 1;
}
