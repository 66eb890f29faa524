/** Presents each harm of a trial as findings, each with an amount, a place and a cause of its own. */

import type { PublicFinding } from "../../checks/finding.ts";
import { ENSEMBLE } from "../../checks/waivers/groups-of-checks.ts";
import { groupBy } from "../../util/group-by.ts";
import { causeOf, isLoss } from "../judge/losses.ts";
import type { HarmCause } from "../judge/lost-records.ts";
import {
  figuresOf,
  HARM_OF_FIGURE,
  type HarmName,
  type RecordFigure,
} from "../outcome/harm-names.ts";
import { mainState, ZOOKEEPER } from "../outcome/outages/outages.ts";
import type { Outage, StuckClient } from "../outcome/outcome.ts";
import { partitionOfKey, topicOfKey } from "../outcome/records/topic-incarnations.ts";
import { formatStuckState } from "../phrases.ts";
import { REPORTERS } from "../reporters.ts";
import { amountIn, sumAmounts, without } from "../volume.ts";
import { formatRecords, HARMS, kindOf } from "./harms.ts";
import { outageShares } from "./outage-shares.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

type Subject = Partial<TrialFinding>;

/** Returns them in no particular order. */
export function unsortedHarmFindings(harm: HarmName, result: FindingsInput): TrialFinding[] {
  const { description, observe } = HARMS[harm];
  const observed = observe(result, 0);
  const subjects = [
    ...figuresOf(harm).flatMap((figure) => ofRecords(figure, result)),
    ...ofClients(harm, result),
  ];
  // An application's repeated inputs are in no figure of the outcome.
  if (subjects.length === 0 && observed !== null) subjects.push({});
  const end = result.virtualMicros;
  const common = { check: harm, harm, description, observed: observed ?? "", at: end, until: end };
  return subjects.map((subject) => ({ kind: "harm", ...common, ...subject }));
}

/** The amounts add up to the figure, because the remainder is a finding without a cause. */
function ofRecords(figure: RecordFigure, result: FindingsInput): Subject[] {
  const { outcome } = result;
  const total = outcome[figure] ?? 0;
  if (total === 0) return [];
  const parts = result.harmedRecords.filter((part) => part.figure === figure);
  const subjects = parts.map((records): Subject => {
    const { cause, first } = records;
    const reports = (finding: PublicFinding): boolean =>
      (figure === "lost" ? isLoss(finding) : REPORTERS[figure]?.includes(finding.check) === true) &&
      causeOf(finding).name === cause?.name;
    const isLocal = ({ topic, partition }: PublicFinding): boolean =>
      topic === first.topic && partition === first.partition;
    const isOverAtOnce = figure === "reprocessed" || HARM_OF_FIGURE[figure] === "failed-send";
    return {
      ...first,
      ...(isOverAtOnce && { until: first.at }),
      ...reportOf(result, reports),
      ...reportOf(result, (finding) => reports(finding) && isLocal(finding)),
      ...(cause && { cause }),
      amount: records.records,
      records,
    };
  });
  const remainder = without(amountIn(outcome, figure), sumAmounts(parts));
  if (remainder.records > 0) subjects.push({ amount: remainder.records });
  return subjects.map((subject) => ({
    ...subject,
    figure,
    observed: formatRecords(figure, outcome, subject.records ?? remainder),
  }));
}

function ofClients(harm: HarmName, result: FindingsInput): Subject[] {
  const { outcome, znodes } = result;
  if (harm === "outage")
    return [
      ...(outcome.stuck ?? []).map((stuck) => ofStuck(stuck, result)),
      ...ofOutages(outcome.outages),
    ];
  if (harm === "lag" && outcome.lag) {
    const { at, client, partition, records: amount } = outcome.lag;
    return [{ at, until: at, client, amount, ...partitionOf(partition) }];
  }
  if (harm !== "loss" || !znodes || znodes.lost + znodes.unreadable === 0) return [];
  const report = reportOf(result, ({ check }) => ENSEMBLE.some((name) => name === check));
  const { reported } = report;
  const origin = reported && { at: reported.at, cause: causeOf(reported) };
  return [{ ...report, ...origin, amount: znodes.lost }];
}

function reportOf(
  { violations, outside }: FindingsInput,
  reports: (finding: PublicFinding) => boolean,
): Subject {
  const violation = violations.find(reports);
  if (violation !== undefined) return { reported: violation };
  const waived = outside.find(reports);
  return waived === undefined ? {} : { reported: waived, waived };
}

function ofOutages(outages: readonly Outage[]): Subject[] {
  return [...groupBy(outages, kindOf).values()].flatMap(outageShares).map((share) => {
    const { outage, main, time: amount } = share;
    const { from: at, to: until, client, partition } = outage;
    // An outage that takes two faults is not the one that either of them causes alone.
    const faults = new Set(main.root?.faults?.map((fault) => fault.at)).size;
    const cause: HarmCause | null = main.root
      ? {
          name: faults > 1 ? `${faults} faults` : main.root.kind,
          status: "expected",
          // Most findings are never printed, and dividing an outage into spans takes time.
          get reason() {
            return mainState(main.outage.spans, main) ?? main.reason;
          },
        }
      : null;
    return {
      at,
      until,
      client,
      ...partitionOf(partition),
      outage,
      amount,
      ...(cause && { cause }),
    };
  });
}

function ofStuck(stuck: StuckClient, { outcome, outside }: FindingsInput): Subject {
  const { client, partition, of } = stuck;
  const last = outcome.outages.findLast(
    (outage) => outage.client === client && outage.partition === partition && outage.of === of,
  );
  const waiver = outside.find((finding) => finding.waiver === stuck.waiver);
  const since = last && { at: last.from, outage: last };
  return {
    ...since,
    ...(waiver && { cause: causeOf(waiver) }),
    client,
    ...partitionOf(partition),
    stuck,
    observed: formatStuckState(stuck),
  };
}

function partitionOf(key: string): Pick<Subject, "topic" | "partition"> {
  return key === "" || key === ZOOKEEPER
    ? {}
    : { topic: topicOfKey(key), partition: partitionOfKey(key) };
}
