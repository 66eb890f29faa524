/** The ways in which a trial's cluster or its clients stopped working, or an application went wrong. */
import { isCheck } from "../../checks/catalogue.ts";
import { tierOfWaived } from "../../trial/failure/ranking.ts";
import { causeOf } from "../../trial/judge/losses.ts";
import type { Loss } from "../../trial/judge/lost-records.ts";
import type { OutsideFinding } from "../../trial/result.ts";
import type { TrialSummary } from "../workers/task.ts";

/** Worst first. */
export const BREAKDOWN_KINDS = ["settings", "cluster", "rollout", "client", "application"] as const;

export interface Breakdown {
  readonly kind: (typeof BREAKDOWN_KINDS)[number];
  /** The waiver or the known bug. Without one, it is what the client could not do. */
  readonly cause: string;
  readonly status: Loss["status"];
  readonly reason: string;
}

export function breakdownsOf({ outside, outcome, flaws }: TrialSummary): Breakdown[] {
  const waived = outside.flatMap((finding): Breakdown[] => {
    const tier = tierOfWaived(finding, { outcome: outcome ?? {} });
    if (tier !== "severe" && tier !== "stuck") return [];
    const { name, status, reason } = causeOf(finding);
    const kind = tier === "stuck" ? "client" : kindOf(finding);
    return [{ kind, cause: name, status, reason: kind === "settings" ? finding.because : reason }];
  });
  const ofClient = (
    cause: string,
    reason: string,
    kind: Breakdown["kind"] = "client",
  ): Breakdown => ({
    kind,
    cause,
    status: "expected",
    reason,
  });
  const stuck = waived.some(({ kind }) => kind === "client") ? [] : (outcome?.stuck ?? []);
  return [
    ...waived,
    ...stuck.map(({ client, of, reason, error }) =>
      ofClient(of, `${client}'s ${of} stopped: ${reason ?? error ?? "the cause is unknown"}`),
    ),
    ...(outcome?.lockedOut ?? []).map(({ client, group, reason }) =>
      ofClient("joins", `${client} could not join ${group}, because ${reason}`),
    ),
    ...(flaws ? [ofClient("results", flaws.join(", "), "application")] : []),
  ];
}

function kindOf({ waiver, check }: OutsideFinding): Breakdown["kind"] {
  if (waiver === "misconfigured" || waiver === "throttled") return "settings";
  return isCheck(check, "RolloutCompletes") ? "rollout" : "cluster";
}
