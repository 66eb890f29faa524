/** The first line of a result: the status, and each kind of harm that clients had, the worst first. */

import { isCheck, isCustomCheck } from "../../checks/catalogue.ts";
import { formatZnodeWrites } from "../../checks/znodes/counts.ts";
import { formatTime } from "../../sim/index.ts";
import { formatFollowed } from "../../trial/applications/followed.ts";
import { findingsOf, type TrialFinding } from "../../trial/failure/findings.ts";
import { failedSends, formatRecords, formatWritten, HARMS } from "../../trial/failure/harms.ts";
import { tierOf } from "../../trial/failure/ranking.ts";
import { endedBeforeReadBack, knownBugsOf } from "../../trial/judge/status-rules.ts";
import type { RecordFigure } from "../../trial/outcome/harm-names.ts";
import type { OutsideFinding, TrialResult } from "../../trial/result.ts";
import { amountIn, briefAmount, formatAmount, sumAmounts } from "../../trial/volume.ts";
import { distinctBy } from "../../util/group-by.ts";
import { plural } from "../../util/numbers.ts";
import { outagePhrase } from "./format-outages.ts";
import {
  damagePhrases,
  idleReaderPhrases,
  joined,
  shortened,
  stuckPhrase,
} from "./format-outcome.ts";
import { requiredEditsPhrase } from "./format-runbook.ts";
import { streamFlaws } from "./format-streams.ts";
import { transferFlaws } from "./format-transfers.ts";

/** A result without its history, which summaries do not need. */
export type SummaryInput = Omit<TrialResult, "history">;

/** Returns the text that follows the status label. `findings` are the trial's own, without any demand. */
export function headlineOf(result: SummaryInput, findings = findingsOf(result)): string {
  const { outcome, verdict, status, followed } = result;
  const edits = status === "passed" ? requiredEditsPhrase(result.runbook) : "";
  const delays = [
    HARMS["failed-send"].observe(result, 0) ?? "",
    outagePhrase(outcome.outages),
    lagPhrase(result),
  ];
  const harms = lastingHarms(result, findings);
  const severe = findings.filter((finding) => tierOf(finding, result) === "severe");
  if (verdict !== "held") return joined([...failurePhrases(result, findings), ...harms, ...delays]);
  if (severe.length > 0)
    return joined([...severePhrases(result, severe, findings), ...harms, ...delays]);
  if (joined(harms) === "") return joined([edits, ...intactPhrases(result, findings), ...delays]);
  return joined([edits, ...harms, followed ? formatFollowed(followed) : "", ...delays]);
}

/** Words the clients that never recovered, and all damage other than a loss. */
function lastingHarms(result: SummaryInput, findings: readonly TrialFinding[]): string[] {
  const { outcome } = result;
  const counts = endedBeforeReadBack(result) ? { ...outcome, unreadable: 0 } : outcome;
  const damage = [
    ...flawPhrases(result),
    ...damagePhrases(counts, (figure) => amountPhrase(figure, result, findings)),
  ];
  // The damage already names a reader that read nothing at all.
  const stuck = (outcome.stuck ?? []).filter(
    ({ client }) => !outcome.silent?.some((silent) => silent.client === client),
  );
  return [stuckPhrase(stuck), damage.join(", ")];
}

function failurePhrases(result: SummaryInput, findings: readonly TrialFinding[]): string[] {
  const { violations, outcome, why } = result;
  const [violation] = violations;
  const loss = outcome.lost > 0 ? amountPhrase("lost", result, findings) : "";
  if (violation !== undefined) {
    const failed = isCustomCheck(violation)
      ? `${violation.check}: ${shortened(violation.observed)}`
      : `${violation.check} failed at ${formatTime(violation.at)}`;
    return [failed, loss, znodeLoss(result)];
  }
  const reason = shortened(why ?? "the trial was not completed");
  if (outcome.notCounted !== undefined) return [loss, reason];
  const idle =
    outcome.acknowledged === 0 && failedSends(outcome) > 0 ? "no send was acknowledged" : "";
  return [reason, reason.endsWith(idle) ? "" : idle, loss];
}

/** A known bug must neither take the blame for what has another cause, nor hide it. */
function severePhrases(
  result: SummaryInput,
  severe: readonly TrialFinding[],
  findings: readonly TrialFinding[],
): string[] {
  const phrases = distinctBy(severe, ({ kind, figure }) => figure ?? kind).map(
    ({ kind, figure, waived }) => {
      if (kind === "waived") return brokenPhrase(waived as OutsideFinding);
      return figure === undefined ? znodeLoss(result) : amountPhrase(figure, result, findings);
    },
  );
  const [bug] = knownBugsOf(result);
  const isByBug = severe.some(({ cause }) => cause?.status === "known-bug");
  return bug === undefined || isByBug
    ? phrases
    : [...phrases, `${bug.name} also occurred, but lost no records`];
}

/** True if no controller can ever be elected again. */
function isQuorumLost({ waiver, detail }: OutsideFinding): boolean {
  if (waiver === "quorum-lost-metadata") return detail === "quorum";
  return waiver === "voters-without-disks" || waiver === "leader-removed-itself";
}

function brokenPhrase(finding: OutsideFinding): string {
  const { waiver, check, reason, because, observed } = finding;
  if (isQuorumLost(finding)) return `the KRaft quorum is lost for good: ${reason}`;
  if (waiver === "misconfigured" || waiver === "throttled") return `${reason}: ${because}`;
  const what = isCheck(check, "RolloutCompletes")
    ? "the rollout got stuck"
    : "the cluster did not recover";
  return `${what}: ${shortened(observed)}`;
}

function znodeLoss({ znodes }: SummaryInput): string {
  return znodes?.lost ? formatZnodeWrites(znodes) : "";
}

/** Words a figure. Next to a violation or a known bug, it says how much of the figure is theirs. */
function amountPhrase(
  figure: RecordFigure,
  result: SummaryInput,
  findings: readonly TrialFinding[],
): string {
  const { status, outcome } = result;
  const parts = findings.filter((finding) => finding.figure === figure);
  const own = parts.filter(({ cause }) => cause?.status === status);
  const names = (some: readonly TrialFinding[]): string =>
    [...new Set(some.map(({ cause }) => cause?.name))].join(" and ");
  const phrase = formatRecords(figure, outcome);
  if (status === "violated" || status === "known-bug") {
    const amount = sumAmounts(own.map(({ records, amount = 0 }) => records ?? { records: amount }));
    if (amount.records > 0 && own.length < parts.length)
      return `${phrase} (${briefAmount(amount)} because of ${names(own)})`;
    if (parts.every(({ cause }) => cause?.status === "expected"))
      return `${phrase} as expected (${names(parts)})`;
  }
  return phrase;
}

/** Describes the harm that an application or a reader shows, and that no figure of records counts. */
export function flawPhrases(result: SummaryInput): string[] {
  return [...applicationFlaws(result), ...idleReaderPhrases(result.outcome)];
}

export function applicationFlaws({ outcome, streams, transfers }: SummaryInput): string[] {
  // The outcome counts each time that a record was processed again.
  const account = streams?.twice === outcome.reprocessed ? { ...streams, twice: 0 } : streams;
  return [...streamFlaws(account), ...transferFlaws(transfers)];
}

/** Says what came through unharmed, if no record was damaged and no client is stuck. */
function intactPhrases(result: SummaryInput, findings: readonly TrialFinding[]): string[] {
  const { outcome, followed, znodes, status } = result;
  const waived =
    status === "passed" ? undefined : findings.find(({ kind }) => kind === "waived")?.waived;
  if (znodes !== undefined && outcome.acknowledged === 0)
    return [waived?.reason ?? "", followed ? formatFollowed(followed) : formatZnodeWrites(znodes)];
  if (waived !== undefined) return [`no records were lost, although ${waived.reason}`];
  if (followed !== undefined) return [formatFollowed(followed)];
  if (outcome.acknowledged === 0) return ["no records were written"];
  const deleted =
    outcome.deleted === 0
      ? ""
      : `${briefAmount(amountIn(outcome, "deleted"))} deleted as configured`;
  return [`${formatWritten(outcome)}, ${intactPhrase(outcome)}`, deleted];
}

/** Names a reader that did not catch up while the load ran. */
function lagPhrase({ outcome: { backlogs }, phases }: SummaryInput): string {
  const behind = backlogs.find(({ caughtUpAt }) => caughtUpAt === null);
  if (behind !== undefined)
    return `${behind.client} ended ${formatAmount({ records: behind.left, volume: behind.volumeLeft })} behind`;
  const loadEndedAt = phases.find(({ name }) => name === "heal")?.to ?? Infinity;
  const late = backlogs.find(({ caughtUpAt }) => (caughtUpAt as number) > loadEndedAt);
  return late === undefined ? "" : `${late.client} fell ${formatAmount(late)} behind`;
}

/** Requests show neither the order of a client's calls nor why it sent a record again. */
function intactPhrase({ wireOnly }: SummaryInput["outcome"]): string {
  if (wireOnly === undefined) return "none lost, duplicated or reordered";
  if (wireOnly.equalRecords === 0) return "none lost or duplicated";
  return `none lost; ${plural(wireOnly.equalRecords, "record")} equal to an earlier one`;
}
