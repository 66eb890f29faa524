// `npm run dev -- run healthy` runs the command from the current sources. It rebundles first if
// needed.

import { isFresh, recordBuild } from "../bin/build-record.js";
import { buildBundle, commit } from "./build-bundle.mjs";
import { root } from "./entries.mjs";

const target = { commit: commit(), scope: "bundle" };
if (!isFresh(root, target)) await recordBuild(root, target, buildBundle);
await import("../bin/trial.js");
