#!/usr/bin/env node
import { dirname } from "node:path";
import { changedSource } from "./build-record.js";
// Runs the built command. `npm ci` builds it.
import { loadBundle } from "./bundle.js";
import { printSourcesInStacks } from "./source-stacks.js";
import "./v8-flags.js";

const USAGE_ERROR = 64;

const command = process.argv[2];
const bundle = loadBundle(command === "run" || command === "campaign" ? command : "command");
if (bundle === null) {
  process.stderr.write("trial is not built yet: run npm run build\n");
  process.exitCode = 70;
} else {
  printSourcesInStacks();
  let hasStartedOver = false;
  process.exitCode = await bundle.parts.command().main(() => {
    hasStartedOver = true;
    return new URL(import.meta.url);
  });
  // A command that started over has run this script again, in a thread.
  if (!hasStartedOver) finish(bundle);
}

/** @type {(bundle: { saveCodeCache: () => void }) => void} */
function finish(bundle) {
  // Help and usage errors run so little code that their cache would leave later starts slow.
  const isHelp = process.argv.includes("--help") || process.argv.includes("-h");
  if (!isHelp && process.exitCode !== USAGE_ERROR) bundle.saveCodeCache();
  const changed = changedSource(dirname(import.meta.dirname));
  if (changed !== null) {
    process.stderr.write(
      `note: ${changed} has changed since the last build. Run npm run build, or npm run dev -- ${process.argv.slice(2).join(" ")}\n`,
    );
  }
}
