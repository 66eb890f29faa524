#!/usr/bin/env node
// Runs the built command. `npm ci` builds it.
import { loadBundle } from "./bundle.js";
import { newerThan } from "./sources.js";
import "./v8-flags.js";

const bundle = loadBundle(process.argv[2] === "campaign" ? "campaign" : "trial");
if (bundle === null) {
  process.stderr.write("trial is not built yet: run npm run build\n");
  process.exitCode = 70;
} else {
  process.exitCode = await bundle.parts.command().main();
  const changed = newerThan("dist/trial.cjs");
  if (changed !== null) {
    process.stderr.write(
      `note: ${changed} has changed since the last build. Run npm run build, or npm run dev -- ${process.argv.slice(2).join(" ")}\n`,
    );
  }
}
