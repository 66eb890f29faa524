/** The extensions that the entry files and the command pass to the core. */
import type { Extension } from "../src/campaign/extension.ts";
import { VARIANT_FILES } from "../src/campaign/variants/variant-files.ts";
import { unusedReleaseNotes, voterNotes } from "../extensions/real-kafka/unused-release.ts";
import { requirePlatformFor } from "../extensions/services/clients/platform.ts";
import { nodeRuntime } from "../extensions/services/node-runtime.ts";
import { locateFiles } from "../extensions/services/scenarios/locate-files.ts";
import { prepareFile } from "../extensions/services/scenarios/prepare-file.ts";
import { servicesOn } from "../extensions/services/trial.ts";

const SERVICES: Extension = {
  ...servicesOn(nodeRuntime()),
  prepareFile,
  locateFiles,
  requirePlatform: ({ clients }) => requirePlatformFor(clients),
};

/** Its servers join a trial as a `ClusterBackend`, and only on request. */
const REAL_KAFKA: Extension = {
  notesOn: (file, overrides, implied) => [
    ...unusedReleaseNotes(file, overrides, implied),
    ...voterNotes(file, overrides),
  ],
};

export const EXTENSIONS: readonly Extension[] = [SERVICES, REAL_KAFKA, VARIANT_FILES];
