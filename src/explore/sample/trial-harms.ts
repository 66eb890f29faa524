/** Finds the harm that a question asks about in the result of an ordinary trial. */

import { isCheck } from "../../checks/catalogue.ts";
import type { PublicFinding } from "../../checks/finding.ts";
import { effectsOf, type Fault } from "../../faults/plan.ts";
import { producerNames, streamNames } from "../../scenario/facts.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration, type Micros, SECOND } from "../../sim/index.ts";
import { formatInability, formatRecords } from "../../trial/failure/harms.ts";
import { causeOf } from "../../trial/judge/losses.ts";
import type { HarmCause, HarmedRecords } from "../../trial/judge/lost-records.ts";
import { type HarmName, mainFigureOf } from "../../trial/outcome/harm-names.ts";
import { ZOOKEEPER } from "../../trial/outcome/outages/outages.ts";
import type { Outage, StuckClient } from "../../trial/outcome/outcome.ts";
import { partitionOfKey, topicOfKey } from "../../trial/outcome/records/topic-incarnations.ts";
import { formatStuckState } from "../../trial/phrases.ts";
import type { TrialResult } from "../../trial/result.ts";
import { briefAmount, sumAmounts } from "../../trial/volume.ts";
import { groupBy } from "../../util/group-by.ts";
import { isOutage } from "../engine/answer.ts";
import { listPhrase } from "../engine/answer-text.ts";
import type { Sought } from "../engine/sought.ts";
import { neverHeals } from "./allowed-faults.ts";
import { injectedFaults, nodesOf } from "./injected-faults.ts";
import { timeOf } from "./trial-size.ts";

export interface TrialHarm {
  /** A clause for a headline. */
  readonly description: string;
  /** Null if nothing that was observed explains it. */
  readonly cause: HarmCause | null;
  /** The conditions on which its failure file fails, besides a violation. */
  readonly failOn: readonly string[];
  /** For an outage that the end of the load cut short, how long it had lasted. It may yet end by itself. */
  readonly openFor?: Micros;
  /** The client that an outage blocks. */
  readonly client?: string;
}

interface Place extends Pick<PublicFinding, "topic" | "partition"> {
  readonly client?: string | undefined;
}

/** The checks that fail if a quorum undoes a commit. */
const UNDONE_COMMITS: readonly string[] = [
  "ZabPrefixConsistency",
  "ZabTotalOrder",
  "ZabLeaderLogCompleteness",
  "ZabCommittedLogDurability",
  "ZabServersAgree",
  "QuorumKeepsCommitted",
];

/** A client whose requests fail at once may have made its last one up to this long before the load ended. */
const LAST_ATTEMPT: Micros = 5 * SECOND;

/** Returns one for each cause. */
export function harmsIn(result: TrialResult, sought: Sought): TrialHarm[] {
  if (sought.harm === "property") return falseProperties(result, sought);
  // A trial that was cut short has not read everything back, and its clients had no time to recover.
  if (result.why !== null && result.violations.length === 0) return [];
  if (isOutage(sought)) return outages(result, sought);
  return sought.inputs === null ? undoneCommits(result, sought) : harmedRecords(result, sought);
}

/** A place that is in no answer, such as a coordinator's partition, concerns them all. */
function concerns({ inputs }: Sought, scenario: Scenario, place: Place): boolean {
  const { topic, partition, client } = place;
  if (inputs === null || !scenario.topics.some(({ name }) => name === topic)) return true;
  const isProducer = scenario.producers.some((_, group) =>
    producerNames(scenario, group).some((name) => name === client),
  );
  return inputs.some(
    ({ producers, partitions, ...input }) =>
      input.topic === topic &&
      (partition === undefined || (partitions?.includes(partition) ?? true)) &&
      (!isProducer || producers.length === 0 || producers.includes(client as string)),
  );
}

function findingsOf(
  result: TrialResult,
  sought: Sought,
  checks: readonly string[],
): PublicFinding[] {
  return [...result.violations, ...result.outside].filter(
    (finding) => checks.includes(finding.check) && concerns(sought, result.scenario, finding),
  );
}

function ofFinding(finding: PublicFinding, description: string, harm: string): TrialHarm {
  const cause = causeOf(finding);
  return { description, cause, failOn: cause.status === "known-bug" ? ["known-bug"] : [harm] };
}

function falseProperties(result: TrialResult, sought: Sought): TrialHarm[] {
  const name = result.scenario.stepCheck ?? "";
  return findingsOf(result, sought, [name])
    .slice(0, 1)
    .map(({ observed }) => ({
      description: `${name} is ${observed.startsWith("false") ? "" : "false: "}${observed}`,
      cause: null,
      failOn: [],
    }));
}

function harmedRecords(result: TrialResult, sought: Sought): TrialHarm[] {
  const { harm } = sought;
  const figure = mainFigureOf(harm as HarmName);
  const harmed = result.harmedRecords.filter(
    (part) =>
      part.figure === figure &&
      concerns(sought, result.scenario, part.first) &&
      isAsDefined(part, result),
  );
  const total = sumAmounts(harmed);
  const harms = [...groupBy(harmed, ({ cause }) => cause?.name).values()].map((parts) => {
    const count = sumAmounts(parts);
    const all = formatRecords(figure, result.outcome, total);
    const clause =
      figure === "lost"
        ? all
        : all.replace(/records?/, `$& ${total.records === 1 ? "was" : "were"}`);
    // The name of a known bug follows the clause, and must not get the blame for the others.
    const isPart = count.records < total.records && parts[0].cause?.status === "known-bug";
    return {
      description: isPart ? `${clause}, ${briefAmount(count)} of them through a bug` : clause,
      cause: parts[0].cause,
      failOn: [harm],
    };
  });
  if (harm !== "loss" || result.outcome.lost > 0) return harms;
  // A record that a consumer could read is lost too, although it was never acknowledged.
  return findingsOf(result, sought, ["OffsetImmutability"])
    .filter((finding) => causeOf(finding).status !== "expected")
    .slice(0, 1)
    .map((finding) =>
      ofFinding(finding, "clients saw a record that did not stay in its place", harm),
    );
}

/** The outcome of a trial counts more than the search means by a reordering or a duplicate. */
function isAsDefined({ figure, cause, first }: HarmedRecords, result: TrialResult): boolean {
  if (figure === "outOfOrder") return cause?.name !== "key-moved";
  if (figure !== "duplicated") return true;
  // A stream application that processes an input again also sends its result again.
  if (streamNames(result.scenario).includes(first.client ?? "")) return false;
  const hasMoved = [...result.violations, ...result.outside].some(({ check }) =>
    isCheck(check, "OffsetImmutability"),
  );
  return !hasMoved || isStoredTwice(result, `${first.topic}-${first.partition}`);
}

function isStoredTwice({ history }: TrialResult, partition: string): boolean {
  const stored = new Map<number, string>();
  for (const op of history.flatMap(({ final, value }) => (final ? value : []))) {
    for (const { key, offset, value } of op.f === "poll" ? op.records : [])
      if (key === partition) stored.set(offset, value);
  }
  return new Set(stored.values()).size < stored.size;
}

function undoneCommits(result: TrialResult, sought: Sought): TrialHarm[] {
  const [finding] = findingsOf(result, sought, UNDONE_COMMITS);
  const isLoss = (result.znodes?.lost ?? 0) + result.outcome.lost > 0;
  if (finding === undefined || isLoss !== (sought.harm === "loss")) return [];
  const description = `the quorum undid ${isLoss ? "an acknowledged write" : "a commit"}`;
  return [ofFinding(finding, description, "loss")];
}

function outages(result: TrialResult, sought: Sought): TrialHarm[] {
  const { scenario, outcome, phases, outside } = result;
  const isSought = ({
    of,
    partition,
    client,
  }: Pick<Outage, "partition" | "client"> & { of: string }): boolean => {
    const topic = topicOfKey(partition);
    return (
      (of === "reads") === (sought.harm === "read-outage") &&
      of !== "commits" &&
      (partition === ZOOKEEPER) === (sought.inputs === null) &&
      concerns(sought, scenario, { topic, partition: partitionOfKey(partition), client })
    );
  };
  const stuck = outcome.stuck?.find((client) => isSought(client) && !lacksTopic(client, scenario));
  if (stuck !== undefined) {
    const waived = outside.find(({ check, waiver }) =>
      stuck.obstacle === "cluster-down" ? check === "Convergence" : waiver === stuck.waiver,
    );
    const cause = waived === undefined ? null : causeOf(waived);
    return [
      {
        description: formatStuckState(stuck),
        cause,
        failOn: ["unavailable"],
        client: stuck.client,
      },
    ];
  }
  const end = phases.find(({ name }) => name === "chaos")?.to ?? Infinity;
  // The outages are in the order of their start, so this is the longest.
  const open = outcome.outages.find(
    (outage) => isSought(outage) && isOpenAt(outage, end) && !endsDeleted(outage, end),
  );
  if (open === undefined) return [];
  const openFor = end - open.from;
  const until = untilPhrase(injectedFaults(result).filter(neverHeals));
  const limit = formatDuration(Math.floor((0.9 * openFor) / SECOND) * SECOND);
  const description = `${open.client} ${formatInability(open.of, open.partition)} ${until}`;
  return [
    { description, cause: null, failOn: [`unavailable>${limit}`], openFor, client: open.client },
  ];
}

/** Clients cannot use what the operator has deleted for good. */
function lacksTopic({ partition, obstacle }: StuckClient, { admin }: Scenario): boolean {
  const topic = topicOfKey(partition);
  const lastOf = (field: "create-topic" | "delete-topic"): Micros =>
    Math.max(-1, ...admin.filter((action) => action[field] === topic).map(timeOf));
  const deletedAt = lastOf("delete-topic");
  return deletedAt >= 0 && (obstacle === "no-partition" || deletedAt >= lastOf("create-topic"));
}

function endsDeleted({ partition, spans }: Outage, end: Micros): boolean {
  const last = spans.findLast(({ from }) => from < end);
  return last?.isDeleted === true && last.partition === partition;
}

function isOpenAt({ from, to }: Outage, end: Micros): boolean {
  return from < end && end - to <= Math.min(LAST_ATTEMPT, (to - from) / 5);
}

function untilPhrase(lasting: readonly Fault[]): string {
  const byState = groupBy(lasting, (fault) => {
    const { disk, link } = effectsOf(fault);
    return disk?.hangs ? "hung" : link === undefined ? "down" : "cut off";
  });
  const states = [...byState].map(([state, faults]) => {
    const nodes = [...new Set(faults.flatMap(({ target }) => nodesOf(target)))];
    const [disks, were] = nodes.length === 1 ? ["disk", "was"] : ["disks", "were"];
    return state === "hung"
      ? `the ${disks} of ${listPhrase(nodes)} hung`
      : `${listPhrase(nodes)} ${were} ${state}`;
  });
  return states.length === 0
    ? "for good, although every broker was up"
    : `for as long as ${listPhrase(states)}`;
}
