/** What real Kafka adds on the way from a file to a trial. */

import type { Extension } from "../../src/campaign/extension.ts";
import { clustersAtOnce } from "./limits.ts";
import { realCodeIn } from "./named-code.ts";
import { voterNotes } from "./static-voters.ts";
import { backendOf, comparedWithUnpatched } from "./workers.ts";

/** Its servers join a trial as a `ClusterBackend`, and only on request. */
export const REAL_KAFKA: Extension = {
  codeIn: realCodeIn,
  notesOn: voterNotes,
  backend: { optionsFor: backendOf, comparedWithUnpatched, clustersAtOnce },
};
