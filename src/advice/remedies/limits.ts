/** Chooses the remedies for the limits of disks and networks that a trial ran into. */
import type { RemedyName } from "../../checks/waivers/remedy-names.ts";
import { effectsOf } from "../../faults/plan.ts";
import { CONSUMER_DEFAULTS } from "../../model/clients/config.ts";
import { conditionKind } from "../../trial/conditions/index.ts";
import { parseFailOn } from "../../trial/failure/conditions.ts";
import type { TrialFinding } from "../../trial/failure/findings.ts";
import type { TrialResult } from "../../trial/result.ts";

export function remediesOfLimits(
  { harm, outage, stuck, condition }: TrialFinding,
  { outcome, plan, scenario }: TrialResult,
  haveFollowersTimedOut: boolean,
): RemedyName[] {
  const { disks = [], saturated, saturatedDisks, existing, acknowledged } = outcome;
  const links = plan.faults.flatMap((fault) => effectsOf(fault).link ?? []);
  const isSaturated = saturated !== undefined || saturatedDisks !== undefined;
  const isSlow = isSaturated || links.some(({ linkRate, nodeRate }) => linkRate ?? nodeRate);
  const hasFullFetches =
    existing !== undefined ||
    scenario.producers.some(
      ({ padding }) => padding * acknowledged > CONSUMER_DEFAULTS["max.partition.fetch.bytes"],
    );
  // Each fetch takes a round trip, however little it carries.
  const isDistant = hasFullFetches && links.some(({ latency }) => latency);
  const isOfReaders = harm === "lag" || harm === "skip" || (stuck ?? outage)?.of === "reads";
  const involved: readonly (readonly [boolean, ...RemedyName[]])[] = [
    [disks.some(({ bytes, size }) => bytes >= size), "larger-disks"],
    [saturatedDisks !== undefined, "faster-disks"],
    [isSlow && isOfReaders, "smaller-fetches", "longer-fetch-timeout"],
    [isSlow && haveFollowersTimedOut, "smaller-replica-fetches", "longer-replica-fetch-timeout"],
    [isDistant && isOfReaders, "larger-fetches"],
    [isDistant, "larger-replica-fetches"],
  ];
  const failOn = parseFailOn(condition ?? "");
  return [
    ...(failOn === null ? [] : conditionKind(failOn).remedies),
    ...involved.flatMap(([isInvolved, ...names]) => (isInvolved ? names : [])),
  ];
}
