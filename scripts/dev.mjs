// `npm run dev -- run healthy` runs the command from the current sources. It rebundles first if
// needed.

import { existsSync } from "node:fs";
import { newerThan } from "../bin/sources.js";
import { buildCommand } from "./build-command.mjs";

if (!existsSync("dist/trial.cjs") || newerThan("dist/trial.cjs") !== null) await buildCommand();
await import("../bin/trial.js");
