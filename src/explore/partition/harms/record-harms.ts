/** The harms to records. The tests in `../shortcuts` search for them with and without each shortcut. */

import { acksOf } from "../../../model/clients/producer/producer-config.ts";
import { LAST_RECORD, leaderLogIn, type Picture } from "../../../trial/steps/pictures.ts";
import type { Promised } from "../../../trial/steps/promises.ts";
import { missingOffset } from "../rules/client-rules.ts";
import { NONE } from "../rules/messages.ts";
import type { RecordHarmRule } from "./harm-rule.ts";

/** A new shortcut belongs here only once those tests cover it. */
const TESTED_SHORTCUTS: RecordHarmRule["preservedBy"] = [
  "settled-states",
  "untracked-disks",
  "broker-epochs",
  "partition-epochs",
  "leader-epochs",
  "high-watermarks",
];

/** A record at an offset where another was acknowledged or read counts as a loss. */
export const LOSS: RecordHarmRule = {
  name: "loss",
  noun: "a loss",
  verb: "lose",
  participle: "lost",
  label: "Loss",
  checks: ["NoAcknowledgedWriteLost", "OffsetImmutability"],
  failOn: ["loss"],
  preservedBy: TESTED_SHORTCUTS,
  isInLog: ({ promised, isContradicted, dropped }, records) =>
    isContradicted ||
    dropped !== 0 ||
    (records !== null && missingOffset(promised, records) !== NONE),
  describe({ claim, promises, promisedInSteps, lostRecord, finalLog, afterSteps, isNoticed }) {
    const isOwn = ({ record }: Promised): boolean => lostRecord === null || record === lostRecord;
    const strongest = acksOf(claim.producer.acks) === -1 ? "acknowledged" : "read";
    const lasting = (made: readonly Promised[]): string | null =>
      finalLog && describeLoss(made, finalLog, strongest, afterSteps);
    // A retry can be acknowledged after the steps, at an offset that their table does not have.
    const fitsTable = ({ record, offset }: Promised): boolean =>
      offset === null || afterSteps.replicas.some(({ log }) => log[offset] === record);
    const inTable = promisedInSteps.filter(isOwn);
    return (
      lasting(inTable) ??
      lasting(promises.filter(isOwn).filter(fitsTable)) ??
      // After healing, another leader may bring the record back. A check has then noticed its absence.
      (isNoticed ? describeAbsence(inTable, afterSteps, strongest) : null)
    );
  },
};

const REORDER: RecordHarmRule = {
  name: "reorder",
  noun: "a reordering",
  verb: "reorder",
  participle: "reordered",
  label: "Reordering",
  checks: ["OrderPerKey"],
  failOn: ["reorder"],
  preservedBy: TESTED_SHORTCUTS,
  isInLog: ({ areOrdered }, records) => areOrdered && inversionIn(records ?? []) !== null,
  describe({ outcome, finalLog, afterSteps }) {
    // The last record of a trial has a key of its own.
    const stored = finalLog?.filter((name) => name !== LAST_RECORD) ?? [];
    const shown = inversionIn(leaderLogIn(afterSteps)) ?? [];
    const inversion =
      inversionIn(stored.filter((name) => shown.includes(name))) ?? inversionIn(stored);
    if (inversion === null || outcome.outOfOrder === 0) return null;
    return `record ${inversion[0]} is stored before ${inversion[1]}, which has the same key and was sent first`;
  },
};

export const DUPLICATE: RecordHarmRule = {
  name: "duplicate",
  noun: "a duplicate",
  verb: "duplicate",
  participle: "duplicated",
  label: "Duplicates",
  checks: ["duplicate"],
  failOn: ["duplicate"],
  preservedBy: TESTED_SHORTCUTS,
  isInLog: (_, records) => records !== null && new Set(records).size < records.length,
  describe({ finalLog, afterSteps }) {
    const stored = repeatedIn(finalLog ?? []);
    const shown = repeatedIn(leaderLogIn(afterSteps));
    const repeated = stored.find((record) => shown.includes(record)) ?? stored[0];
    return repeated === undefined ? null : `record ${repeated} was sent once, and is stored twice`;
  },
};

/** Worst first. */
export const RECORD_HARMS: readonly RecordHarmRule[] = [LOSS, REORDER, DUPLICATE];

/** Returns two records whose first copies are in the wrong order. */
function inversionIn<Name extends number | string>(log: readonly Name[]): Name[] | null {
  const first = [...new Set(log)];
  const late = first.findIndex((record, index) => record < (first[index - 1] ?? record));
  return late < 0 ? null : first.slice(late - 1, late + 1);
}

function repeatedIn(log: readonly string[]): string[] {
  return log.filter((record, offset) => log.indexOf(record) < offset);
}

/** `strongest` is the promise that Kafka keeps best with these settings. */
function worstBroken(
  promises: readonly Promised[],
  log: readonly string[],
  strongest: Promised["how"],
): Promised | undefined {
  const broken = promises.filter(({ record, offset }) =>
    offset === null ? !log.includes(record) : log[offset] !== record,
  );
  const isGone = ({ record }: Promised): boolean => !log.includes(record);
  const strong = broken.filter(({ how }) => how === strongest);
  return strong.find(isGone) ?? strong[0] ?? broken.find(isGone) ?? broken[0];
}

function describePromise({ record, offset, how }: Promised): string {
  const place = offset === null ? "" : ` at offset ${offset}`;
  return `record ${record} was ${how === "read" ? "read by a consumer" : how}${place}`;
}

function describeLoss(
  promises: readonly Promised[],
  final: readonly string[],
  strongest: Promised["how"],
  afterSteps: Picture,
): string | null {
  const worst = worstBroken(promises, final, strongest);
  if (worst === undefined) return null;
  const offset = final.indexOf(worst.record);
  if (offset < 0) return `${describePromise(worst)}, and is lost`;
  const isInTable = afterSteps.replicas.some(({ log }) => log[offset] === worst.record);
  const fate = isInTable ? `ends up at offset ${offset}` : "ends up elsewhere";
  return `${describePromise(worst)}, and ${fate}`;
}

/** The record is not lost for good, so this says only what the last row of the table shows. */
function describeAbsence(
  promises: readonly Promised[],
  afterSteps: Picture,
  strongest: Promised["how"],
): string | null {
  if (afterSteps.leader < 0) return null;
  const log = leaderLogIn(afterSteps);
  const worst = worstBroken(promises, log, strongest);
  if (worst === undefined) return null;
  const other = log[worst.offset ?? log.length];
  const instead = other === undefined ? "does not have it" : `has record ${other} there`;
  return `${describePromise(worst)}, and the leader b${afterSteps.leader} ${instead}`;
}
