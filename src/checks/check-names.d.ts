/** Gives the checks the names of the catalog without an import cycle. Published types have strings instead. */
import type { CheckName } from "./catalogue.ts";
import type { InvariantName } from "./invariants/index.ts";

declare module "./finding.ts" {
  interface Names {
    readonly check: CheckName;
    readonly invariant: InvariantName;
  }
}
