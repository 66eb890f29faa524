/** Takes the findings of a running trial, asks the waivers about each, and knows when the trial must end. */

import { isCheck } from "../../checks/catalogue.ts";
import { type Finding, toPublic } from "../../checks/finding.ts";
import type { Outside } from "../../checks/waivers/waivers.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import { TrialInconclusive } from "../../cluster/errors.ts";
import type { UntestedRequirement } from "../../scenario/requirement.ts";
import { AssertionFailed, LimitReached } from "../../sim/index.ts";
import type { HistoryRecorder } from "../../workloads/history-recorder.ts";
import { LivelockGuard } from "../livelock.ts";
import type { OptionsOf } from "../options.ts";
import type { WaivedFinding } from "../participant.ts";
import type { VariantParticipant } from "../variant/participant.ts";
import { byGuarantee } from "../variant/promises.ts";
import { VariantError } from "../variant/variant.ts";
import { CoverageRecorder } from "./coverage.ts";
import { Found } from "./findings.ts";

export class Reporter {
  readonly found = new Found();
  readonly coverage = new CoverageRecorder();
  readonly livelock: LivelockGuard;
  /** Why the trial is inconclusive, or null. */
  why: string | null = null;
  /** Set if the reason is that the cluster did not boot. */
  bootFailure: UntestedRequirement | null = null;
  /** True if the reason is that the clients wrote or read nothing. */
  isIdle = false;
  /** Set when a finding ends the trial early, because of `stopAt` or `verdictOnly`. */
  stopped = false;
  readonly isStopped = (): boolean => this.stopped;
  readonly #options: OptionsOf<never>;
  readonly #cluster: Cluster;
  readonly #variant: VariantParticipant | null;

  constructor(
    options: OptionsOf<never>,
    cluster: Cluster,
    recorder: HistoryRecorder,
    variant: VariantParticipant | null = null,
  ) {
    this.#variant = variant;
    this.#options = options;
    this.#cluster = cluster;
    this.livelock = new LivelockGuard(
      cluster.world,
      () => recorder.ops.length,
      cluster.view.existing,
    );
  }

  /** Runs part of the trial. A limit makes it inconclusive, and a failed assertion is a violation. */
  guard(part: () => boolean): boolean {
    if (this.why !== null) return false;
    try {
      return part();
    } catch (error) {
      if (error instanceof AssertionFailed) {
        const { sentence: description, node } = error;
        const observed = `${node === "" ? "a process" : node} reached a state in which this is false`;
        this.report({
          check: "protocol-assertion",
          at: this.#cluster.world.now,
          description,
          observed,
        });
        this.stopped = true;
        return false;
      }
      if (error instanceof LimitReached || error instanceof TrialInconclusive) {
        this.why = error.message;
        return false;
      }
      if (error instanceof VariantError || !this.#variant?.running.hasDiffered) throw error;
      this.why = `the simulation failed after your variant had differed from Kafka: ${String(error)}`;
      return false;
    }
  }

  /** Pass `waiver` if the cause is already known. */
  report(finding: Finding, waiver?: Outside | null): void {
    if (this.#options.judges?.(finding.check) === false) return;
    const { stepCheck, steps } = this.#options.scenario.scenario;
    // No waiver covers a check that the user has claimed.
    if (finding.check === stepCheck && steps === undefined && !finding.isCustom) {
      this.addViolation(finding);
      return;
    }
    const outside = waiver ?? this.#cluster.waivers?.outside(finding) ?? null;
    if (this.#variant?.admit(finding, outside) !== false) this.#add(finding, outside);
  }

  /** Turns a waived finding into a violation. */
  overrule({ finding, waiver }: WaivedFinding): void {
    this.found.withdraw(finding, waiver);
    this.#add(finding, null);
  }

  /** Adds a violation that no waiver may cover. */
  addViolation(finding: Finding): void {
    this.#add(finding, null);
  }

  #add(finding: Finding, outside: Outside | null): void {
    const { stopAt, verdictOnly = false } = this.#options;
    if (outside === null) this.livelock.arm();
    const isStall = outside === null && isCheck(finding.check, "Convergence");
    if (isStall && this.#cluster.real !== undefined) this.livelock.stalled();
    if (verdictOnly && outside === null) this.stopped = true;
    if (stopAt?.(toPublic(finding), outside?.clause ?? null, outside?.waiver)) this.stopped = true;
    this.found.add(finding, outside);
    if (outside === null && this.#variant?.running.hasDiffered)
      this.found.violations.sort(byGuarantee);
  }
}
