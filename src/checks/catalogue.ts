/**
 * The catalogue: every property that is judged or sought, in one list.
 *
 * `always`: the invariants (judged on observations) and the anomalies of a history (judged at the
 * end). `eventually`: what must come true after all faults have ended. `sometimes`: goals of a
 * campaign. Reports and documentation are made from it. What breaks an entry is known to the variants.
 */
import { VARIANT_IDS, VARIANTS } from "../model/variants/registry.ts";
import { withFormerNames } from "../util/former-names.ts";
import type { CatalogueEntry, Guarantee, Modality } from "./catalogue-entry.ts";
import { ANOMALIES } from "./checkers/anomaly.ts";
import { GOALS } from "./goal-descriptions.ts";
import { INVARIANTS } from "./invariants/index.ts";
import { LIVENESS } from "./liveness.ts";

export type { CatalogueEntry, Description, Modality } from "./catalogue-entry.ts";
export { INVARIANTS } from "./invariants/index.ts";

const SOUGHT = { promisedWhen: "not promised: a campaign seeks it", clauses: [] };

/** Judged by the processes of the model themselves. */
const ASSERTIONS: Guarantee = {
  description: "No broker, controller or ZooKeeper server finds its own state impossible.",
  source: "the assertions of the model",
  promisedWhen: "always; they are off under a variant",
  clauses: [],
};

function entry(name: string, modality: Modality, guarantee: Guarantee): CatalogueEntry {
  const breaks = VARIANT_IDS.filter((id) => VARIANTS[id].caughtBy.some((check) => check === name));
  return withFormerNames({ name, modality, ...guarantee, breaks });
}

/** Invariants, anomalies, liveness, goals; names are unique. */
export const CATALOGUE: readonly CatalogueEntry[] = [
  ...Object.entries(INVARIANTS).map(([name, one]) => entry(name, "always", one)),
  entry("protocol-assertion", "always", ASSERTIONS),
  ...Object.entries(ANOMALIES).map(([name, one]) => entry(name, "always", one)),
  ...Object.entries(LIVENESS).map(([name, one]) => entry(name, "eventually", one)),
  ...Object.entries(GOALS).map(([name, one]) => entry(name, "sometimes", { ...one, ...SOUGHT })),
];

/** undefined for a name that is not in the catalogue. */
export function catalogueEntry(name: string): CatalogueEntry | undefined {
  return CATALOGUE.find((entry) => entry.name === name);
}
