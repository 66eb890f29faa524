/** What the checks found: all of it counted, the first of each kind listed. */
import type { Finding } from "../checks/finding.ts";
import type { InvariantSet } from "../checks/invariants/index.ts";
import type { Outside } from "../checks/waivers/waivers.ts";
import { withFormerNames } from "../util/former-names.ts";
import type { OutsideFinding, ReportedFinding, TrialResult } from "./result.ts";

/** Of one check, so many findings are listed; the rest is counted. */
const LISTED_PER_CHECK = 5;

export class Found {
  readonly violations: ReportedFinding[] = [];
  readonly outside: OutsideFinding[] = [];
  readonly counts = new Map<string, number>();

  /** The cluster did not converge, and Kafka promises none of it here. */
  get excusesStalling(): boolean {
    return this.outside.some(({ check }) => check === "Convergence");
  }

  /** `outside`: what makes it no violation of Kafka's promises; null: nothing. */
  add(finding: Finding, outside: Outside | null): void {
    const { check } = finding;
    this.counts.set(check, (this.counts.get(check) ?? 0) + 1);
    const list: readonly Finding[] = outside === null ? this.violations : this.outside;
    let listed = 0;
    for (const one of list) if (one.check === check) listed++;
    if (listed >= LISTED_PER_CHECK) return;
    if (outside === null) this.violations.push(withFormerNames(finding));
    else this.outside.push({ ...withFormerNames(finding), ...outside });
  }
}

/** What became of the input of stream applications and of transfers, where there are any. */
export function accountsOf(
  effects: InvariantSet["effects"] | null,
): Pick<TrialResult, "streams" | "transfers"> {
  const { streams = null, transfers = null } = effects ?? {};
  return {
    ...(streams === null ? {} : { streams: streams.account() }),
    ...(transfers === null ? {} : { transfers: transfers.account() }),
  };
}
