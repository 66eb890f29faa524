/** Takes the time that a known bug's stall cost out of a trial's figures. */

import { hasHarm, isCheck } from "../../checks/catalogue.ts";
import type { Health } from "../../observe/state/health.ts";
import type { Micros } from "../../sim/index.ts";
import { HEALTH, healthOf, isOfPartitions } from "../failure/health.ts";
import { OUTAGES_LISTED } from "../outcome/outages/outages.ts";
import type {
  BlockingState,
  Lag,
  MemberOutage,
  Outage,
  Outcome,
  ScopeOutcome,
  StuckClient,
} from "../outcome/outcome.ts";
import { topicOfKey } from "../outcome/records/topic-incarnations.ts";
import type { OutsideFinding } from "../result.ts";
import { amountIn, sumAmounts } from "../volume.ts";

/**
 * How much of a trial's harm is left without its known bugs. `least` has only what they cannot have caused.
 * `most` also has what cannot be divided by cause.
 */
export type Bound = "least" | "most";

type Blame = "bug" | "unknown" | "other";

interface Stall {
  readonly finding: OutsideFinding;
  readonly from: Micros;
  /** The clients that never recovered from it. */
  readonly stuck: readonly StuckClient[];
  /** True for a stall of the cluster or a coordinator, which any client may depend on. */
  readonly isShared: boolean;
}

const isStall = hasHarm("stall");

/** A client that waits for a coordinator may show these, without the coordinator's partition. */
const INDIRECT: readonly BlockingState[] = [
  "no-response",
  "errors",
  "unassigned",
  "open-transaction",
  "indirect",
  "unknown",
];

/** `hasAllOutages` is false for a summary, which keeps only the longest. */
export function withoutStalls(
  outcome: Outcome,
  bugs: readonly OutsideFinding[],
  bound: Bound,
  hasAllOutages: boolean,
): Outcome {
  const stalls = bugs.flatMap((finding): Stall | [] => {
    const stuck = outcome.stuck?.filter(({ waiver }) => waiver === finding.waiver) ?? [];
    if (!isStall(finding) && !isOfOneOutage(finding) && stuck.length === 0) return [];
    const { topic, since = 0, at } = finding;
    return { finding, from: Math.min(since, at), stuck, isShared: topic?.startsWith("__") ?? true };
  });
  if (stalls.length === 0) return outcome;
  const isWhole = hasAllOutages && outcome.outages.length < OUTAGES_LISTED;
  const rest = withoutOutages(outcome, stalls, bound, isWhole);
  return bound === "most" ? rest : withoutUndivided(rest, stalls);
}

function withoutOutages(
  outcome: Outcome,
  stalls: readonly Stall[],
  bound: Bound,
  isWhole: boolean,
): Outcome {
  const isRemoved = (blame: Blame): boolean =>
    blame === "bug" || (blame === "unknown" && bound === "least");
  /** Keeps the part of an outage that came before the bug struck. */
  const before = <Span extends Outage | MemberOutage>(
    span: Span,
    blame: (stall: Stall) => Blame,
  ) => {
    const causes = stalls.filter(
      (stall) => span.from <= stall.finding.at && isRemoved(blame(stall)),
    );
    const to = Math.min(span.to, ...causes.map(({ from }) => from));
    return to === span.to ? [span] : to > span.from ? [{ ...span, to }] : [];
  };
  const outages = outcome.outages.flatMap((outage) =>
    before(outage, (stall) => blameOfOutage(outage, stall, outcome.outages)),
  );
  const memberOutages = (outcome.memberOutages ?? [])
    .flatMap((outage) => before(outage, (stall) => blameOfMember(outage, stall)))
    .sort((a, b) => lengthOf(b) - lengthOf(a));
  const stuck = outcome.stuck?.filter(
    (client) => !stalls.some((stall) => isRemoved(blameOfStuck(client, stall))),
  );
  // An outage that is not listed may be as long as any that is.
  const longest = (former: Micros, left: readonly Outage[]): Micros =>
    isWhole || bound === "least" ? Math.min(former, Math.max(0, ...left.map(lengthOf))) : former;
  const scopes = outcome.scopes?.map((scope) => {
    const isOwn = ({ client, partition }: Outage): boolean =>
      (scope.kind === "topic" ? topicOfKey(partition) : client) === scope.name;
    const isIntact = outcome.outages.filter(isOwn).every((outage) => outages.includes(outage));
    if (isIntact && !isReached(scope, stalls)) return scope;
    const longestOutage = longest(scope.figures.longestOutage, outages.filter(isOwn));
    return { ...scope, figures: { ...scope.figures, longestOutage } };
  });
  const longestOutage = Math.max(
    longest(outcome.longestOutage, outages),
    ...(scopes ?? []).map(({ figures }) => figures.longestOutage),
  );
  return {
    ...outcome,
    outages,
    memberOutages,
    longestOutage,
    ...(stuck && { stuck }),
    ...(scopes && { scopes }),
  };
}

function lengthOf({ from, to }: Outage | MemberOutage): Micros {
  return to - from;
}

function isIn({ finding: { topic, partition } }: Stall, place: string): boolean {
  if (topic === undefined) return false;
  return partition === undefined ? topicOfKey(place) === topic : place === `${topic}-${partition}`;
}

function blameOfOutage(outage: Outage, stall: Stall, all: readonly Outage[]): Blame {
  const { client, partition, of, spans } = outage;
  const { finding, stuck, isShared } = stall;
  const isStuck = stuck.some((one) => one.client === client);
  if (client === finding.group) return "bug";
  if (isOfOneOutage(finding) && isIn(stall, partition)) {
    const isOpen = (one: Outage): boolean =>
      isIn(stall, one.partition) && one.from <= finding.at && finding.at <= one.to;
    if (isOpen(outage) && all.filter(isOpen).length === 1) return "bug";
    return spans.some(({ state }) => state === "former-leader") ? "unknown" : "other";
  }
  if ([outage, ...spans].some((place) => isIn(stall, place.partition))) {
    if (isStuck || stuck.length === 0 || isOfWholePartition(stall)) return "bug";
    return stuck.some((one) => one.of === of) ? "unknown" : "other";
  }
  if (!isShared) return "other";
  if (isStuck) {
    const isSameWork = (other: Outage): boolean =>
      other.client === client && other.partition === partition && other.of === of;
    return all.findLast(isSameWork) === outage ? "bug" : "unknown";
  }
  if (finding.group !== undefined) return "other";
  const mayWaitForIt =
    finding.topic === undefined || spans.some(({ state }) => INDIRECT.includes(state));
  return mayWaitForIt ? "unknown" : "other";
}

function isOfOneOutage({ check, detail }: OutsideFinding): boolean {
  return isCheck(check, "OwedOutcome") && detail === "outages";
}

/** The other stalls are those of single clients. */
function isOfWholePartition({ finding }: Stall): boolean {
  return isCheck(finding.check, "Convergence");
}

function blameOfMember({ client, group }: MemberOutage, stall: Stall): Blame {
  const { finding, stuck, isShared } = stall;
  if (group === finding.group || stuck.some((one) => [client, group].includes(one.client)))
    return "bug";
  return isShared && finding.group === undefined ? "unknown" : "other";
}

function blameOfStuck(client: StuckClient, stall: Stall): Blame {
  const { finding, stuck, isShared } = stall;
  if (stuck.includes(client) || client.client === finding.group) return "bug";
  if (isIn(stall, client.partition)) return isOfWholePartition(stall) ? "bug" : "unknown";
  return isShared && finding.group === undefined ? "unknown" : "other";
}

function isReached({ kind, name, related }: ScopeOutcome, stalls: readonly Stall[]): boolean {
  const topics = kind === "topic" ? [name] : related;
  return stalls.some(({ finding, isShared }) => isShared || topics.includes(finding.topic ?? ""));
}

/** Leaves only those peaks, percentiles and totals that no stall can have raised. */
function withoutUndivided(outcome: Outcome, stalls: readonly Stall[]): Outcome {
  const ownLag = (lag: Lag | null): Lag | null => {
    const mayBeOf = (stall: Stall): boolean =>
      lag !== null && lag.at >= stall.from && (stall.isShared || isIn(stall, lag.partition));
    return stalls.some(mayBeOf) ? null : lag;
  };
  const scopes = (outcome.scopes ?? []).map((scope): ScopeOutcome => {
    const { load: _load, health: _health, ...divided } = scope.figures;
    const figures = isReached(scope, stalls) ? withFailedSends(divided, []) : scope.figures;
    return { ...scope, figures: { ...figures, lag: ownLag(figures.lag) } };
  });
  const [lag = null] = [ownLag(outcome.lag), ...scopes.map(({ figures }) => figures.lag)]
    .filter((peak) => peak !== null)
    .sort((a, b) => b.records - a.records);
  const whole = healthOf(outcome);
  const {
    load: _load,
    health: _health,
    actualHealth: _actual,
    topicHealth: _topics,
    resync: _resync,
    disks: _disks,
    procedures: _procedures,
    ...rest
  } = outcome;
  const isLocal = stalls.every(({ isShared }) => !isShared);
  const topics = scopes.flatMap(({ kind, figures }) => (kind === "topic" ? figures : []));
  const health = whole && isLocal && { health: leastHealth(whole, scopes) };
  return { ...withFailedSends(rest, topics), scopes, lag, ...health };
}

type FailedSends = Pick<Outcome, "refused" | "indeterminate" | "volumes">;

/** Replaces the failed sends of some figures by those of `parts`. */
function withFailedSends<Figures extends FailedSends>(
  figures: Figures,
  parts: readonly FailedSends[],
): Figures {
  const refused = sumAmounts(parts.map((part) => amountIn(part, "refused")));
  const indeterminate = sumAmounts(parts.map((part) => amountIn(part, "indeterminate")));
  const volumes = { refused: refused.volume, indeterminate: indeterminate.volume };
  return {
    ...figures,
    refused: refused.records,
    indeterminate: indeterminate.records,
    ...(figures.volumes && { volumes: { ...figures.volumes, ...volumes } }),
  };
}

/** The cluster's figure is at least that of any topic. The stall of a partition spares the control plane's. */
function leastHealth(whole: Health, scopes: readonly ScopeOutcome[]): Health {
  const figures = Object.values(HEALTH)
    .flatMap(({ field }) => (isOfPartitions(field) ? field : []))
    .map((field) => [field, Math.max(0, ...scopes.map((one) => one.figures.health?.[field] ?? 0))]);
  return { ...whole, ...Object.fromEntries(figures) };
}
