/** Collects a trial's findings. All are counted, and the first few of each kind are kept. */

import { onModelOf } from "../../checks/bugs/releases.ts";
import { isCheck } from "../../checks/catalogue.ts";
import { type Finding, type PublicFinding, toPublic } from "../../checks/finding.ts";
import type { InvariantSet } from "../../checks/invariants/index.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import { realKafkaOf } from "../../cluster/backend.ts";
import { DEFAULT_KAFKA } from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";

/** Findings kept per check and waiver. */
const LISTED_PER_CHECK = 5;

export class Found {
  readonly violations: PublicFinding[] = [];
  readonly outside: OutsideFinding[] = [];
  readonly counts = new Map<string, number>();
  readonly #places = new Set<string>();
  readonly #listed = new Map<string, number>();

  /** True if the cluster failed to converge, or took no writes, for a reason that a waiver covers. */
  get excusesStalling(): boolean {
    return this.outside.some(
      ({ check, waiver }) => isCheck(check, "Convergence") || waiver === "misconfigured",
    );
  }

  /** True if the check has already failed in the finding's partition. */
  has({ check, topic, partition }: Finding): boolean {
    return this.#places.has(`${check} ${topic}-${partition}`);
  }

  /** True if a finding has been reported under this waiver and bug. */
  hasCause({ waiver, bug }: Outside): boolean {
    return this.outside.some((one) => one.waiver === waiver && one.bug?.name === bug?.name);
  }

  /** Takes back a finding that is about to be added as a violation, and its waiver in that partition. */
  withdraw({ check, topic, partition }: Finding, { waiver }: Outside): void {
    const kept = this.outside.filter(
      (other) => other.waiver !== waiver || other.topic !== topic || other.partition !== partition,
    );
    this.outside.splice(0, Infinity, ...kept);
    this.counts.set(check, (this.counts.get(check) ?? 1) - 1);
  }

  /** `outside` is the waiver that covers the finding, or null for a violation. */
  add(finding: Finding, outside: Outside | null): void {
    const { check, topic, partition } = finding;
    this.#places.add(`${check} ${topic}-${partition}`);
    this.counts.set(check, (this.counts.get(check) ?? 0) + 1);
    // Count per waiver, or frequent expected findings could crowd out the only sign of a known bug.
    const key = `${check} ${outside?.waiver} ${outside?.bug?.name}`;
    const listed = this.#listed.get(key) ?? 0;
    if (listed >= LISTED_PER_CHECK) return;
    this.#listed.set(key, listed + 1);
    const reported = toPublic(finding);
    if (outside === null) this.violations.push(reported);
    else this.outside.push({ ...reported, ...outside });
  }
}

/** Marks the bugs that the model has shown on a release on which nobody has seen them. */
export function onReleaseOf(
  trial: { readonly scenario: Scenario; readonly cluster: Parameters<typeof realKafkaOf>[0] },
  outside: readonly OutsideFinding[],
): readonly OutsideFinding[] {
  if (realKafkaOf(trial.cluster) !== null) return outside;
  const { kafka = DEFAULT_KAFKA.name } = trial.scenario;
  const release = typeof kafka === "string" ? kafka : kafka.version;
  return outside.map((one) => (one.bug ? { ...one, bug: onModelOf(release, one.bug) } : one));
}

/** Returns the accounts of the stream application and the transfers, if the trial has them. */
export function accountsOf(
  effects: InvariantSet["effects"] | null,
): Pick<TrialResult, "streams" | "transfers"> {
  const { streams = null, transfers = null } = effects ?? {};
  return {
    ...(streams === null ? {} : { streams: streams.account() }),
    ...(transfers === null ? {} : { transfers: transfers.account() }),
  };
}
