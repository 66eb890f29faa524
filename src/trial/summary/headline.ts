/** The first line of a result: the status, and the worst thing that happened. */

import { isCheck, isCustomCheck } from "../../checks/catalogue.ts";
import { formatZnodeWrites } from "../../checks/znodes/counts.ts";
import { clusterFacts } from "../../scenario/facts.ts";
import { formatTime } from "../../sim/index.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { formatFollowed } from "../applications/followed.ts";
import { explainsDamage } from "../failure/damage-links.ts";
import { HARMS } from "../failure/harms.ts";
import { isMisconfigured, isStall, mainWaivedFinding } from "../failure/main-waived.ts";
import { causeOf, type Loss, lossesOf } from "../judge/losses.ts";
import { topicOfKey } from "../outcome/topic-incarnations.ts";
import type { OutsideFinding, TrialResult } from "../result.ts";
import {
  damagePhrases,
  joined,
  longestOutagePhrase,
  shortened,
  stuckPhrase,
} from "./format-outcome.ts";
import { requiredEditsPhrase } from "./format-runbook.ts";
import { streamFlaws } from "./format-streams.ts";
import { transferFlaws } from "./format-transfers.ts";

/** A result without its history, which summaries do not need. */
export type SummaryInput = Omit<TrialResult, "history">;

/** False if the headline reports damage that nothing links to this finding. */
export function explainsHeadline(finding: OutsideFinding, result: SummaryInput): boolean {
  const { lost, stuck = [] } = result.outcome;
  if (isMisconfigured(finding) || isStall(finding)) return true;
  if (lost > 0) return result.status !== "known-bug" || ownLossPhrase(result) !== "";
  return stuck.length + otherDamage(result).length === 0 || explainsDamage(result)(finding);
}

/** Returns the text that follows the status label. */
export function headlineOf(result: SummaryInput): string {
  const edits = result.status === "passed" ? requiredEditsPhrase(result.runbook) : "";
  return joined([edits, outcomeHeadline(result)]);
}

/** Only a violation or a loss precedes a stuck client. */
function outcomeHeadline(result: SummaryInput): string {
  const { outcome, verdict } = result;
  const stuck = stuckPhrase(outcome.stuck ?? []);
  if (stuck === "") return findingHeadline(result);
  const waived = mainWaivedFinding(result);
  const isOfCluster =
    waived !== undefined && (isMisconfigured(waived) || isCheck(waived.check, "Convergence"));
  if (verdict !== "held" || outcome.lost > 0 || isOfCluster)
    return joined([findingHeadline(result), stuck]);
  // The other damage already names a reader that read nothing at all.
  const others = outcome.stuck?.filter(
    (one) => !outcome.silent?.some(({ client }) => client === one.client),
  );
  return joined([stuckPhrase(others ?? []), otherDamage(result).join(", "), keptPhrase(result)]);
}

/** The producers' `acks`, if they all have the same and no other client writes. */
function commonAcks({ scenario, inputs = [] }: SummaryInput): number | "all" | undefined {
  if (scenario.apps.length + inputs.length > 0) return undefined;
  const { producers } = clusterFacts(scenario);
  const [level, other] = new Set(producers.map(({ acks }) => (acks === -1 ? "all" : acks)));
  return other === undefined ? level : undefined;
}

/** With acks=0, a send succeeds although no broker has acknowledged it. */
export function successOf(result: SummaryInput): "sent" | "acknowledged" {
  return commonAcks(result) === 0 ? "sent" : "acknowledged";
}

function countedRecords(count: number, result: SummaryInput): string {
  return plural(count, `${successOf(result)} record`);
}

/** A record that could not be read back may be lost too. */
function keptPhrase(result: SummaryInput): string {
  const { acknowledged, unreadable } = result.outcome;
  return unreadable > 0 ? "" : `none of ${countedRecords(acknowledged, result)} was lost`;
}

function findingHeadline(result: SummaryInput): string {
  const { status, violations, outcome, znodes } = result;
  const znodeLoss = znodes?.lost ? formatZnodeWrites(znodes) : "";
  const [violation] = violations;
  if (violation !== undefined) {
    const failed = isCustomCheck(violation)
      ? `${violation.check}: ${shortened(violation.observed)}`
      : `${violation.check} failed at ${formatTime(violation.at)}`;
    return joined([failed, ownLossPhrase(result), znodeLoss]);
  }
  if (status === "inconclusive") {
    const allFailed = outcome.acknowledged === 0 && outcome.refused + outcome.indeterminate > 0;
    const why = shortened(result.why ?? "the trial was not completed");
    if (outcome.notCounted !== undefined) return joined([lossPhrase(result), why]);
    return joined([why, allFailed ? "no send was acknowledged" : ""]);
  }
  const [loss, others] = [lossPhrase(result), otherDamage(result)];
  const waived = mainWaivedFinding(result);
  // A known bug must neither take the blame for a loss that has another cause, nor hide it.
  const [ownLoss, otherLoss] =
    status === "known-bug" ? [ownLossPhrase(result), otherLossPhrase(result)] : [loss, ""];
  if (waived !== undefined && isMisconfigured(waived)) {
    return joined([`${waived.reason}: ${waived.because}`, loss]);
  }
  if (waived !== undefined && isStall(waived)) {
    const what = isCheck(waived.check, "RolloutCompletes")
      ? "the rollout got stuck"
      : "the cluster did not recover";
    return joined([`${what}: ${shortened(waived.observed)}`, ownLoss, otherLoss, znodeLoss]);
  }
  if (ownLoss !== "" || znodeLoss !== "") return joined([ownLoss, otherLoss, znodeLoss]);
  if (znodes !== undefined && outcome.acknowledged === 0)
    return joined([waived?.reason ?? "", formatZnodeWrites(znodes)]);
  if (waived !== undefined && loss !== "") {
    return `${otherLoss}; ${causeOf(waived).cause} also occurred, but lost no records`;
  }
  if (waived !== undefined && others.length === 0) {
    return `no records were lost, although ${waived.reason}`;
  }
  if (result.followed !== undefined) return joined([formatFollowed(result.followed), ...others]);
  if (outcome.acknowledged === 0) return "no records were written";
  const records = countedRecords(outcome.acknowledged, result);
  if (others.length > 0) return joined([others.join(", "), keptPhrase(result)]);

  const deleted = outcome.deleted === 0 ? "" : `${grouped(outcome.deleted)} deleted as configured`;
  const intact = `${records}, ${intactPhrase(outcome)}`;
  const failed = HARMS["failed-send"].observe(result, 0) ?? "";
  return joined([intact, deleted, failed, longestOutagePhrase(outcome), lagPhrase(result)]);
}

/** Names a reader that did not catch up while the load ran. */
function lagPhrase({ outcome: { backlogs = [] }, phases }: SummaryInput): string {
  const behind = backlogs.find(({ caughtUpAt }) => caughtUpAt === null);
  if (behind !== undefined) return `${behind.client} ended ${plural(behind.left, "record")} behind`;
  const loadEndedAt = phases.find(({ name }) => name === "heal")?.to ?? Infinity;
  const late = backlogs.find(({ caughtUpAt }) => (caughtUpAt as number) > loadEndedAt);
  return late === undefined ? "" : `${late.client} fell ${plural(late.records, "record")} behind`;
}

/** Requests show neither the order of a client's calls nor why it sent a record again. */
function intactPhrase({ wireOnly }: SummaryInput["outcome"]): string {
  if (wireOnly === undefined) return "none lost, duplicated or reordered";
  if (wireOnly.equalRecords === 0) return "none lost or duplicated";
  return `none lost; ${plural(wireOnly.equalRecords, "record")} equal to an earlier one`;
}

function otherDamage(result: SummaryInput): string[] {
  const { outcome, streams, transfers } = result;
  // A stream application's own account may already have said it.
  const reprocessed = outcome.reprocessed === streams?.twice ? 0 : outcome.reprocessed;
  return [
    ...streamFlaws(streams),
    ...transferFlaws(transfers),
    ...damagePhrases({ ...outcome, reprocessed }, (kind) => shareOfBugs(result, kind)),
  ];
}

/** A known bug must not take the blame for damage that has another cause. */
function shareOfBugs({ status, outcome, damagedRecords = [] }: SummaryInput, kind: string): string {
  if (status !== "known-bug" || (kind !== "skipped" && kind !== "duplicated")) return "";
  const explained = damagedRecords.filter(({ damage }) => damage === kind);
  const own = explained.filter((one) => one.status === "known-bug");
  const names = (all: readonly Loss[]): string => all.map(({ cause }) => cause).join(" and ");
  if (own.length === 0)
    return countOf(explained) === outcome[kind] ? ` as expected (${names(explained)})` : "";
  return countOf(own) === outcome[kind]
    ? ""
    : ` (${grouped(countOf(own))} because of ${names(own)})`;
}

function countOf(losses: readonly Loss[]): number {
  return losses.reduce((sum, { records }) => sum + records, 0);
}

/** Like `lossPhrase`, but leaves out the records that were lost for a less serious reason. */
function ownLossPhrase(result: SummaryInput): string {
  const own = lossesOf(result).filter(({ status }) => status === result.status);
  const records = countOf(own);
  if (records === result.outcome.lost) return lossPhrase(result);
  if (records === 0) return "";
  const causes = own.map(({ cause }) => cause).join(" and ");
  return `${countedRecords(records, result)} lost to ${result.status === "violated" ? "a violation" : causes}`;
}

/** Describes the records that were lost for a less serious reason than the status names. */
function otherLossPhrase(result: SummaryInput): string {
  const others = lossesOf(result).filter(({ status }) => status !== result.status);
  if (others.length === 0) return "";
  const records = countOf(others);
  const causes = others.map(({ cause }) => cause).join(" and ");
  const how = others.every(({ status }) => status === "expected") ? "as expected" : "otherwise";
  return `${countedRecords(records, result)} lost ${how} (${causes})`;
}

/** For example `54 of 240 acknowledged records were lost (acks=all, min.insync.replicas=2)`. */
function lossPhrase(result: SummaryInput): string {
  const { lost, acknowledged } = result.outcome;
  if (lost === 0) return "";
  const settings = durabilitySettings(result);
  const records = `${grouped(lost)} of ${countedRecords(acknowledged, result)}`;
  return `${records} ${lost === 1 ? "was" : "were"} lost${settings === "" ? "" : ` (${settings})`}`;
}

/** Names only the settings that had a single value for all of the lost records. */
function durabilitySettings(result: SummaryInput): string {
  const { scenario, outcome } = result;
  const { topics } = clusterFacts(scenario);
  const hit = outcome.partitions.filter(({ lost }) => lost > 0);
  const names = hit.map(({ partition }) => topicOfKey(partition));
  const level = commonAcks(result);
  if (level === undefined) return "";
  const minIsr = new Set(
    names.map((name) => topics.find((topic) => topic.name === name)?.minInsyncReplicas),
  );
  const [required] = minIsr;
  const wasChanged = scenario.admin.some((action) =>
    JSON.stringify(action).includes("min.insync.replicas"),
  );
  const isOnlyCopy = names.every(
    (name) => topics.find((topic) => topic.name === name)?.replicationFactor === 1,
  );
  if (isOnlyCopy && names.length > 0 && scenario.admin.length === 0)
    return `acks=${level}, replication factor 1`;
  const isRelevant = level === "all" && minIsr.size === 1 && required !== undefined && !wasChanged;
  return `acks=${level}${isRelevant ? `, min.insync.replicas=${required}` : ""}`;
}
