/**
 * Reports the damage in the account of records that no other check has reported, so that the status agrees
 * with the account. The checkers name only the first few records of each anomaly.
 */

import { ANOMALIES } from "../../checks/checkers/anomaly.ts";
import { type Finding, toPublic } from "../../checks/finding.ts";
import { causeName, type Outside } from "../../checks/waivers/outside.ts";
import { incarnationOfKey } from "../outcome/records/topic-incarnations.ts";
import type { Found } from "./findings.ts";
import { type FinishedTrial, findingOf, isDurable } from "./guarantee-findings.ts";
import type { Damage, RecordAccount } from "./record-account.ts";

/** `waiver` is null for a violation. */
type Report = (finding: Finding, waiver: Outside | null) => void;

function waiverOf({ cause }: Damage): Outside | null {
  return cause !== null && "waiver" in cause ? cause : null;
}

/** Reports the first record that each cause lost in each partition. A loss without a cause is a violation. */
export function reportLosses(
  account: RecordAccount,
  trial: FinishedTrial,
  found: Found,
  report: Report,
): void {
  const { ops, tally } = trial;
  const firsts = new Map<string, Finding>();
  for (const row of account.rows("lost")) {
    const waiver = waiverOf(row);
    const isPromised = isDurable(ops, tally.records.acknowledgment[row.value] as number);
    const name = `${row.key} ${isPromised} ${waiver === null ? row.cause === null : causeName(waiver)}`;
    if (!firsts.has(name)) {
      const finding = lossFinding(row, isPromised, trial);
      firsts.set(name, finding);
      const isNewCause = waiver === null ? row.cause === null : !found.hasCause(waiver);
      if (isNewCause || (isPromised && !found.has(finding))) report(finding, waiver);
    }
    row.cause ??= toPublic(firsts.get(name) as Finding);
  }
}

function lossFinding(
  { value, key, place }: Damage,
  isPromised: boolean,
  trial: FinishedTrial,
): Finding {
  const where = place.offset === undefined ? "in" : `at offset ${place.offset} of`;
  const how = isPromised ? " with acks=all" : "";
  const observed = `"${place.record}" was acknowledged ${where} ${key}${how}, and is not in the final log`;
  return isPromised
    ? { ...findingOf("NoAcknowledgedWriteLost", value, observed, trial), excusedAs: "unseen" }
    : {
        check: "unseen",
        description: ANOMALIES.unseen.description,
        observed,
        ...place,
      };
}

/**
 * Reports the first skip in each partition by a reader that kept its position in a recreated topic. The
 * history has no gap there, because the reader starts on the new topic after those records.
 */
export function reportSkips(account: RecordAccount, trial: FinishedTrial, report: Report): void {
  if (trial.incarnations === null) return;
  const description = "A consumer reads every record between its first and last position.";
  const reported = new Set<string>();
  for (const row of account.rows("skipped")) {
    const [{ key, place }, waiver] = [row, waiverOf(row)];
    if (incarnationOfKey(key) <= 1 || reported.has(key)) continue;
    if (waiver?.waiver !== "position-of-deleted-topic") continue;
    reported.add(key);
    const observed = `a consumer moved past "${place.record}" at offset ${place.offset} of ${key} without reading it`;
    report(
      {
        check: "poll-skip",
        description,
        observed,
        ...place,
        excusedAs: "lost-write",
      },
      waiver,
    );
  }
}

/** One producer without idempotence turns the checker off, but the others must still not duplicate. */
export function reportDuplicates(
  account: RecordAccount,
  trial: FinishedTrial,
  report: Report,
): void {
  const { facts, tally } = trial;
  const idempotent = facts.producers.filter((one) => one.idempotent).map(({ name }) => name);
  if (idempotent.length === facts.producers.length) return;
  const { description } = ANOMALIES.duplicate;
  for (const row of account.rows("duplicated")) {
    const { value, key, place } = row;
    const producer = tally.producerNames[tally.records.producer[value] as number] ?? "";
    if (!idempotent.includes(producer)) continue;
    const observed = `${key}: "${place.record}" appears again at offset ${place.offset}`;
    report({ check: "duplicate", description, observed, ...place }, waiverOf(row));
  }
}
