/** What services add on the way from a file to a trial. */

import type { Extension } from "../../src/campaign/extension.ts";
import { requirePlatformFor } from "./clients/platform.ts";
import { nodeRuntime } from "./node-runtime.ts";
import { deriveScenario } from "./scenarios/find-scenario.ts";
import { locateFiles } from "./scenarios/locate-files.ts";
import { CODE_FIELDS, readWritten, servicesCodeIn } from "./scenarios/named-code.ts";
import { prepareFile } from "./scenarios/prepare-file.ts";
import { servicesOn } from "./trial.ts";

export const SERVICES: Extension = {
  ...servicesOn(nodeRuntime()),
  findScenario: deriveScenario,
  prepareFile,
  locateFiles,
  codeIn: servicesCodeIn,
  codeFields: CODE_FIELDS,
  readWritten,
  requirePlatform: ({ clients }) => requirePlatformFor(clients),
};
