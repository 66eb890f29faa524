// `npm run dev -- run healthy`: the command as the sources are. What has changed is bundled first, in a second.

import { existsSync } from "node:fs";
import { newerThan } from "../bin/sources.js";
import { buildCommand } from "./build-command.mjs";

if (!existsSync("dist/trial.cjs") || newerThan("dist/trial.cjs") !== null) await buildCommand();
await import("../bin/trial.js");
