/** Finds the outages that a known bug has caused, although they break no check. */
import { OWED_OUTCOME } from "../../checks/catalogue.ts";
import type { Finding } from "../../checks/finding.ts";
import type { Waivers } from "../../checks/waivers/waivers.ts";
import { OUTAGE_FROM } from "../../observe/spans.ts";
import { partitionOf } from "../../scenario/validation/admin-operations.ts";
import type { Outage } from "../outcome/outcome.ts";
import { describeOutage } from "../phrases.ts";
import type { Reporter } from "./reporter.ts";

/** An outage counts if its client still used a former leader for a second after the bug had struck. */
export function reportBugOutages(
  outages: readonly Outage[],
  waivers: Waivers,
  reporter: Reporter,
): void {
  for (const outage of outages) {
    const { from, to, spans } = outage;
    const span = spans.findLast(({ state }) => state === "former-leader");
    if (span === undefined) continue;
    const finding: Finding = {
      check: OWED_OUTCOME.name,
      description: OWED_OUTCOME.description,
      detail: "outages",
      ...partitionOf(span.partition),
      at: span.to - OUTAGE_FROM,
      observed: describeOutage(outage),
      excusedAs: "Convergence",
    };
    const waiver = finding.at < span.from ? null : waivers.outside(finding);
    if (waiver?.bug === undefined || (waiver.since ?? 0) > finding.at) continue;
    const isReported = reporter.found.outside.some(
      (other) => other.waiver === waiver.waiver && from <= other.at && other.at <= to,
    );
    if (!isReported) reporter.report(finding, waiver);
  }
}
