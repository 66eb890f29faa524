/** Completes a trial's coverage with what its cluster, its participants and the user's checks evaluated. */

import { KAFKA_STAYS_UP } from "../../checks/catalogue.ts";
import { NOT_EXERCISED } from "../../checks/catalogue-entry.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { nameOfModule } from "../../scenario/applications/apps-schema.ts";
import type { OptionsOf } from "../options.ts";
import type { Contribution } from "../participant.ts";
import { CHECK_NAMES, type Coverage, type CoverageRecorder, NO_EXPOSURE } from "./coverage.ts";
import { CHECKS_OF_MODEL_CLIENTS } from "./library-checks.ts";

interface EndedTrial {
  readonly cluster: Cluster;
  readonly options: Pick<OptionsOf<never>, "scenario" | "variant" | "own" | "judges">;
  readonly contributions: readonly Contribution[];
}

/** `failed` lists the checks that had a finding. */
export function finalCoverage(
  coverage: CoverageRecorder,
  { cluster, options, contributions }: EndedTrial,
  failed: Iterable<string>,
  hasEndedEarly: boolean,
): Coverage {
  coverage.recordInvariants(cluster.invariants, cluster.real !== undefined);
  if (cluster.real !== undefined && cluster.brokers.length === 0)
    coverage.record(KAFKA_STAYS_UP.name, NOT_EXERCISED);
  const hasAssertions = cluster.real === undefined && options.variant == null;
  coverage.record(
    "protocol-assertion",
    hasAssertions ? null : "it only runs on the unmodified model",
  );
  const unfinished = hasEndedEarly ? "the trial ended early" : null;
  for (const { name } of options.own?.checks ?? []) coverage.record(name, unfinished);
  for (const module of options.scenario.scenario.checks)
    coverage.record(nameOfModule(module), unfinished);
  for (const contribution of contributions)
    for (const [check, reason] of contribution.coverage ?? []) coverage.record(check, reason);
  for (const [check, reason] of cluster.backendChecks?.coverage ?? []) coverage.add(check, reason);
  for (const [check, part] of cluster.backendChecks?.suspended ?? [])
    coverage.suspended(check, part);
  for (const [check, reason] of cluster.rollout?.coverage ?? []) coverage.record(check, reason);
  for (const [check, part] of cluster.rollout?.suspended ?? []) coverage.suspended(check, part);
  for (const [check, reason] of cluster.unjudged ?? []) coverage.record(check, reason);
  if (options.scenario.scenario.clients !== undefined) {
    for (const check of CHECKS_OF_MODEL_CLIENTS)
      coverage.record(check, "a real client library does not show its internal steps");
  }
  for (const check of failed) coverage.evaluated(check);
  for (const check of CHECK_NAMES) {
    if (options.judges?.(check) === false) coverage.record(check, "it does not apply to this run");
  }
  return coverage.coverage(cluster.waivers?.exposure() ?? NO_EXPOSURE);
}
