/**
 * The catalog of every check and goal.
 *
 * `always` covers the invariants (checked on observations) and the history anomalies (checked at
 * the end). `eventually` covers what must become true after all faults have ended. `sometimes`
 * covers campaign goals. Reports and documentation are generated from this list.
 */

import { VARIANT_IDS, VARIANTS, type VariantId } from "../model/variants/registry.ts";
import { groupBy } from "../util/group-by.ts";
import type { CatalogueEntry, Guarantee, Harm, Modality } from "./catalogue-entry.ts";
import { ANOMALIES, type AnomalyName } from "./checkers/anomaly.ts";
import type { Finding, PublicFinding } from "./finding.ts";
import { GOALS } from "./goal-descriptions.ts";
import { INVARIANTS, type InvariantName } from "./invariants/index.ts";
import { Check } from "./invariants/invariant.ts";
import { LIBRARY_CHECKS, type LibraryCheck } from "./library-polls.ts";
import { LIVENESS } from "./liveness.ts";
import { ZNODE_CHECKS, type ZnodeCheck } from "./znodes/guarantees.ts";

export type { CatalogueEntry, Description, Modality } from "./catalogue-entry.ts";
export { INVARIANTS } from "./invariants/index.ts";

/** The name of any check in the catalog. Goals are not checks. */
export type CheckName =
  | InvariantName
  | AnomalyName
  | LibraryCheck
  | ZnodeCheck
  | keyof typeof LIVENESS
  | "protocol-assertion"
  | typeof OWED_OUTCOME.name
  | typeof KAFKA_STAYS_UP.name
  | (typeof ROLLOUT_CHECKS)[number]["name"]
  | typeof BACKGROUND_WORK_DONE.name
  | typeof CHANGES_HAVE_CAUSES.name
  | typeof REPLICA_FILES_INTACT.name;

/** The variants that each check catches. */
const CATCHES = groupBy(
  VARIANT_IDS.flatMap((id) => caughtBy(id).map((check) => ({ id, check }))),
  ({ check }): string => check,
);

const SOUGHT = { promisedWhen: "not a guarantee: campaigns try to reach it", clauses: [] };

/** Checked by the model's processes themselves. */
const ASSERTIONS: Guarantee = {
  description: "No broker, controller or ZooKeeper server fails an internal assertion.",
  source: "the model's assertions",
  promisedWhen: "always; assertions are disabled under a variant",
  clauses: [],
};

/** Checked at the end of a trial, on what its clients saw. */
export const OWED_OUTCOME = entry("OwedOutcome", "always", {
  description:
    "No send fails before its delivery timeout, no group reads again what it had time to commit, no outage outlasts the configured timeouts, and only the expected waivers apply.",
  source: "KIP-91, Kafka's client and broker settings",
  promisedWhen: "the scenario has `owed`",
  clauses: [],
});

/** Checked by the real Kafka backend, on its processes' output and exits. */
export const KAFKA_STAYS_UP = entry("KafkaStaysUp", "always", {
  description:
    "No broker or controller exits on its own, has a fatal fault or an uncaught exception, loses a thread, or responds with UNKNOWN_SERVER_ERROR.",
  source: "Kafka's fault handlers and exit codes",
  promisedWhen: "the trial runs on real Kafka, and no injected fault explains the failure",
  clauses: [],
});

/** Checked by the real Kafka backend at the end of a trial. */
export const REPLICA_FILES_INTACT = entry("ReplicaFilesIntact", "always", {
  description:
    "Every replica's segments have valid checksums, matching indexes and no gaps, and in-sync replicas have the same batches.",
  source: "Kafka's log format and recovery",
  promisedWhen: "the trial runs on real Kafka, and no disk fault or compaction explains the damage",
  clauses: [],
});

const ON_HEALTHY_KRAFT = {
  promisedWhen:
    "the trial runs on real Kafka in KRaft mode, and the node has had no clock fault, slow CPU or damaged disk",
  clauses: [],
};

export const BACKGROUND_WORK_DONE = entry("BackgroundWorkDone", "always", {
  description:
    "Checkpoints, flushes, segment rolls, retention, compaction, metadata loading, advances of the last stable offset, fencing and preferred elections happen within their configured intervals, and a graceful shutdown saves each log's state.",
  source: "Kafka's broker and topic settings",
  ...ON_HEALTHY_KRAFT,
});

export const CHANGES_HAVE_CAUSES = entry("ChangesHaveCauses", "always", {
  description:
    "No quorum leader resigns, voter starts an election, broker is fenced, replica leaves an ISR, partition changes its leader, log directory goes offline or node loads a snapshot without a cause.",
  source: "KIP-595, KIP-630, KIP-631",
  ...ON_HEALTHY_KRAFT,
});

const COMPLETES: Guarantee = {
  description: "Every step of a migration or an upgrade completes once all faults have ended.",
  source: "KIP-866, KIP-778",
  promisedWhen: "the scenario has a `rollout` whose steps follow Kafka's documented procedures",
  clauses: ["C-66"],
  harms: ["stall"],
};

export const ROLLOUT_COMPLETES = entry("RolloutCompletes", "eventually", COMPLETES);

const IN_MIGRATION = {
  source: "KIP-866",
  promisedWhen:
    "a `rollout` migrates the cluster, and only Kafka changes its metadata in ZooKeeper",
  clauses: ["C-66"],
} as const;

export const MIGRATION_KEEPS_METADATA = entry("MigrationKeepsMetadata", "always", {
  description:
    "The control plane that takes over has the other one's topic IDs, assignments, leaders, ISRs, settings, quotas and ACLs, and reuses no producer ID.",
  ...IN_MIGRATION,
});

export const DUAL_WRITE_KEEPS_UP = entry("DualWriteKeepsUp", "eventually", {
  description: "Until a migration is finalized, the metadata in ZooKeeper catches up with KRaft's.",
  ...IN_MIGRATION,
});

const ROLLOUT_CHECKS = [MIGRATION_KEEPS_METADATA, DUAL_WRITE_KEEPS_UP, ROLLOUT_COMPLETES] as const;

/** A backend evaluates only the checks that the model lacks. For an invariant, it derives steps. */
export function backendCheck(
  {
    name,
    description,
  }: typeof BACKGROUND_WORK_DONE | typeof CHANGES_HAVE_CAUSES | (typeof ROLLOUT_CHECKS)[number],
  report: (finding: Finding) => void,
): Check {
  return new Check(name, description, report);
}

/** The model cannot import `CheckName`, so a misspelled name in a variant fails to compile here. */
function caughtBy(variant: VariantId): readonly CheckName[] {
  return VARIANTS[variant].caughtBy;
}

/** Compares a name from a result or a file with a built-in one. That is a string, so `===` would accept a misspelling. */
export function isCheck(check: string | undefined, name: CheckName): boolean {
  return check === name;
}

/** The checks that declare a harm. */
export function checksOf(harm: Harm): CheckName[] {
  return Object.entries<Guarantee>({
    ...INVARIANTS,
    ...ANOMALIES,
    ...LIBRARY_CHECKS,
    ...LIVENESS,
    [ROLLOUT_COMPLETES.name]: COMPLETES,
  })
    .filter(([, { harms }]) => harms?.includes(harm))
    .map(([name]) => name as CheckName);
}

/** Returns a test for the findings whose check declares a harm. */
export function hasHarm(harm: Harm): (finding: Pick<PublicFinding, "check">) => boolean {
  const checks = new Set<string>(checksOf(harm));
  return ({ check }) => checks.has(check);
}

function entry<Name extends string>(
  name: Name,
  modality: Modality,
  { harms: _harms, ...guarantee }: Guarantee,
): CatalogueEntry & { readonly name: Name } {
  const breaks = CATCHES.get(name)?.map(({ id }) => id) ?? [];
  return { name, modality, ...guarantee, breaks };
}

/**
 * Every check and goal, in this order: invariants, history anomalies, liveness properties and
 * goals. Names are unique, and are the ones that findings use in `check`.
 */
export const CATALOGUE: readonly CatalogueEntry[] = [
  ...Object.entries(INVARIANTS).map(([name, one]) => entry(name, "always", one)),
  entry("protocol-assertion", "always", ASSERTIONS),
  OWED_OUTCOME,
  KAFKA_STAYS_UP,
  REPLICA_FILES_INTACT,
  BACKGROUND_WORK_DONE,
  CHANGES_HAVE_CAUSES,
  ...Object.entries(ANOMALIES).map(([name, one]) => entry(name, "always", one)),
  ...Object.entries(LIBRARY_CHECKS).map(([name, one]) => entry(name, "always", one)),
  ...Object.entries(ZNODE_CHECKS).map(([name, guarantee]) => entry(name, "always", guarantee)),
  ...ROLLOUT_CHECKS,
  ...Object.entries(LIVENESS).map(([name, one]) => entry(name, "eventually", one)),
  ...Object.entries(GOALS).map(([name, one]) => entry(name, "sometimes", { ...one, ...SOUGHT })),
];

/**
 * Looks up a check or goal.
 *
 * @param name Its exact name, such as `NoAcknowledgedWriteLost` or `lost-write`.
 * @returns The entry, or undefined if there is none with this name.
 */
export function catalogueEntry(name: string): CatalogueEntry | undefined {
  return CATALOGUE.find((entry) => entry.name === name);
}

/** True if the finding is about the user's code, where one check can fail for many unrelated reasons. */
export function isCustomCheck(finding: Pick<PublicFinding, "check" | "isCustom">): boolean {
  return finding.isCustom === true || catalogueEntry(finding.check) === undefined;
}
