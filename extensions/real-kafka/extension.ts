/** What real Kafka adds on the way from a file to a trial. */

import type { Extension } from "../../src/campaign/extension.ts";
import { clustersAtOnce } from "./limits.ts";
import { realCodeIn } from "./named-code.ts";
import { unusedReleaseNotes, voterNotes } from "./unused-release.ts";
import { backendOf, comparedWithUnpatched } from "./workers.ts";

/** Its servers join a trial as a `ClusterBackend`, and only on request. */
export const REAL_KAFKA: Extension = {
  codeIn: realCodeIn,
  notesOn: (file, overrides, implied) => [
    ...unusedReleaseNotes(file, overrides, implied),
    ...voterNotes(file, overrides),
  ],
  backend: { optionsFor: backendOf, comparedWithUnpatched, clustersAtOnce },
};
