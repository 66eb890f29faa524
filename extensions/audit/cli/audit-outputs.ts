/** The kinds of file that only an audit writes. */
import type { OutputKind } from "../../../src/campaign/files/output-kinds.ts";

export const DEFAULT_PAGE = "audit.html";
export const DEFAULT_SEEDS = "1..3";

export const SNAPSHOT: OutputKind = {
  name: "a snapshot of a cluster",
  endings: [".json"],
  mark: /^\{\s*"clusterSnapshot":/,
  isReadInFolders: true,
};
