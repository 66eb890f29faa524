/** Tells what happened to the partitions, their replicas and their consumers. */

import type { AppliedFault } from "../../faults/injector.ts";
import { effectsOf } from "../../faults/plan.ts";
import { mainSaturation } from "../../observe/saturation.ts";
import { coveredShare } from "../../observe/spans.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatTime, MILLISECOND, SECOND } from "../../sim/index.ts";
import { groupBy } from "../../util/group-by.ts";
import type { RecordedState } from "../outcome/health/cluster-watch.ts";
import { isActive, isSevere } from "../outcome/outages/blame.ts";
import type { Recorded } from "../outcome/outages/past-state.ts";
import { cutsAmong } from "../outcome/traffic/fault-effects.ts";
import { type LogEntry, partitionOf } from "./event-log.ts";
import { formatBrokers, PRIORITY, type Sentence } from "./sentence.ts";

const { input, major, useful, background } = PRIORITY;

/** A ZooKeeper controller leaves a partition without a leader for a moment in an ordinary failover. */
const BRIEFLY = 100 * MILLISECOND;

/** Tells the committed changes of one partition's leader and ISR. */
export function leadershipSentences(partition: string, recorded: Recorded): Sentence[] {
  const states = recorded.watch.statesOf(partition);
  let led: RecordedState | undefined;
  return states.flatMap(({ at, leader, leaderEpoch, isr, replicas }, i): Sentence[] => {
    const before = states[i - 1];
    if (before !== undefined && before.leader >= 0) led = before;
    const displaced = (
      leader === before?.leader ? before.isr.filter((id) => !isr.includes(id)) : [led?.leader ?? -1]
    ).map(brokerName);
    const tell = (kind: Sentence["kind"], priority: number, description: string): Sentence[] => [
      { at, kind, priority, description, partition, displaced },
    ];
    if (leader === before?.leader) {
      const isSuperseded = states[i + 1]?.at === at && states[i + 1]?.isr.length !== isr.length;
      if (leader < 0 || isSuperseded || isr.toSorted().join() === before.isr.toSorted().join())
        return [];
      if (isr.length < before.isr.length)
        return tell(
          "isr",
          major,
          `the ISR of ${partition} ${formatShrink(partition, i, recorded)}`,
        );
      return tell("isr", background, `the ISR of ${partition} becomes ${formatBrokers(isr)}`);
    }
    if (leader < 0) {
      const isBrief = (states[i + 1]?.at ?? Infinity) - at < BRIEFLY;
      return tell(
        "election",
        isBrief || replicas.length === 0 ? PRIORITY.minor : major,
        `${partition} has no leader`,
      ).map((sentence) => ({ ...sentence, ofSeveral: "have none either" }));
    }
    const isNew = led === undefined || leaderEpoch === 0 || before?.replicas.length === 0;
    const returns = isNew ? [] : endingsOf(states, i, led?.isr);
    const isClean = isNew || led?.isr.includes(leader) || isr.length > 1;
    const election = `${brokerName(leader)} is elected leader of ${partition}${isClean ? "" : " from outside the ISR"}`;
    const details = isClean ? ` (${[`ISR ${isr.join(", ")}`, ...returns].join("; ")})` : "";
    // Brokers that are fenced together are each elected in turn, but never lead.
    const isUndone = states[i + 1]?.at === at && states[i + 1]?.leader !== leader;
    const priority = isNew || isUndone ? PRIORITY.minor : input;
    return tell("election", priority, `${election}${details}`).map((sentence) => ({
      ...sentence,
      brief: election,
      ...(isClean && { ofSeveral: "get new leaders" }),
    }));
  });
}

const REMOVAL_FOLLOWS = SECOND;

/** Tells a shrink together with its end, so that no story shows only one of them. */
export function formatShrink(partition: string, index: number, recorded: Recorded): string {
  const states = recorded.watch.statesOf(partition);
  const state = states[index] as RecordedState;
  // With ZooKeeper, a move takes a replica out of the ISR just before it removes it.
  const { replicas } = states.findLast(({ at }) => at <= state.at + REMOVAL_FOLLOWS) ?? state;
  const before = (states[index - 1]?.isr ?? []).filter((id) => replicas.includes(id));
  const port = saturationBehind(partition, state, before, recorded);
  const reason = port === null ? "" : `, because ${port} is saturated`;
  return `shrinks to ${formatBrokers(state.isr)}${reason} (${endingsOf(states, index).join("; ")})`;
}

/** Names the port or the disk in which a follower's fetches waited while it fell behind, unless that follower had failed anyway. */
function saturationBehind(
  partition: string,
  { at, leader, isr, replicas }: RecordedState,
  before: readonly number[],
  { watch, facts, faults }: Recorded,
): string | null {
  const span = { from: at - facts.patience.grace, to: at };
  const active = faults.filter((fault) => isActive(fault, span.from, at));
  const lagging = before
    .filter((id) => !isr.includes(id) && replicas.includes(id))
    .map(brokerName)
    .filter(
      (broker) =>
        watch.machineAt(broker, at) === "running" &&
        watch.sessionLostAt(broker, { from: at - SECOND, to: at }) === null &&
        !active.some(
          (fault) => !lowersCapacity(fault) && isSevere(fault) && fault.targets.includes(broker),
        ) &&
        cutsAmong(active, broker, brokerName(leader), watch.traffic).length === 0,
    );
  const ports = lagging
    .filter((broker) => coveredShare(watch.backoffs.throttlesOf(broker, partition), span) < 1 / 2)
    .flatMap((broker) => {
      const disks = [broker, brokerName(leader)].flatMap((node) =>
        watch.traffic.diskSaturationsOf(node),
      );
      const main =
        watch.traffic.mainSaturation(broker, brokerName(leader), span) ??
        mainSaturation(disks, span, 1 / 2);
      return main?.port ?? [];
    });
  return ports[0] ?? null;
}

function lowersCapacity(fault: AppliedFault): boolean {
  const { link, disk } = effectsOf(fault);
  return (link?.nodeRate ?? disk?.rate) !== undefined;
}

/** Says when the replicas came back that a state's ISR lacks. */
function endingsOf(
  states: readonly RecordedState[],
  index: number,
  // Several changes can be committed at once.
  before: readonly number[] = states
    .slice(0, index)
    .filter((_, i) => states[i + 1]?.at === states[index]?.at)
    .flatMap(({ isr }) => isr),
): string[] {
  const left = [...new Set(before)].filter((id) => !states[index]?.isr.includes(id));
  const endOf = (id: number): RecordedState | undefined =>
    states.slice(index).find((state) => state.isr.includes(id) || !state.replicas.includes(id));
  const endings = groupBy(left, (id) => {
    const end = endOf(id);
    if (end === undefined) return "still out at the end";
    return `${end.isr.includes(id) ? "back" : "removed"} at ${formatTime(end.at)}`;
  });
  return [...endings].map(([ending, ids]) => `${formatBrokers(ids)} ${ending}`);
}

export function partitionSentence({ event, node, at }: LogEntry): Sentence[] {
  const partition = partitionOf(event);
  const tell = (kind: Sentence["kind"], priority: number, description: string): Sentence[] => [
    { at, kind, priority, description, partition },
  ];
  switch (event.kind) {
    case "LogTruncated":
      return event.to < event.from
        ? tell("log", useful, `${node} truncates ${partition} to offset ${event.to}`)
        : [];
    case "FollowerFailed":
      return tell(
        "log",
        event.reason === "fenced" ? PRIORITY.minor : useful,
        `${node} stops following ${partition} (${event.reason})`,
      );
    case "ReassignmentCompleted":
      return tell(
        "isr",
        major,
        `${partition} now has the replicas ${formatBrokers(event.replicas)}`,
      );
    case "TopicDeleted":
      return tell("log", major, `${event.topic} is deleted`);
    case "ConsumerReset": {
      const how = event.isByTime ? "by time" : event.strategy;
      return event.from < 0
        ? []
        : tell(
            "client",
            major,
            `${node} resets ${partition} from offset ${event.from} to ${event.to} (${how})`,
          );
    }
    case "TruncationDetected":
      return tell(
        "client",
        useful,
        `${node} finds ${partition} truncated below its position ${event.position}`,
      );
    case "Described":
      return tell("client", useful, event.description);
    default:
      return coordinationSentence({ event, node, at });
  }
}

function coordinationSentence({ event, node, at }: LogEntry): Sentence[] {
  const tell = (priority: number, description: string): Sentence[] => [
    { at, kind: "client", priority, description, partition: partitionOf(event) },
  ];
  switch (event.kind) {
    case "PollIntervalExceeded":
      return tell(major, `${event.consumer} exceeds max.poll.interval.ms`);
    case "TransactionTimeoutChecked":
      return tell(
        major,
        `${node} aborts ${event.transactionalId}'s transaction (transaction.timeout.ms)`,
      ).map((sentence) => ({ ...sentence, symptom: "transaction timeout" }));
    case "MemberRemoved": {
      const priority = event.reason === "left" ? useful : major;
      return tell(
        priority,
        `${event.member.clientId} is removed from group ${event.group} (${event.reason})`,
      ).map((sentence) => ({ ...sentence, displaced: [event.member.clientId] }));
    }
    case "GroupAssigned": {
      const members =
        event.members
          .map(({ clientId }) => clientId)
          .sort()
          .join(", ") || "no members";
      const priority = event.generation > 1 ? useful : PRIORITY.minor;
      return tell(priority, `group ${event.group} has rebalanced, with ${members}`);
    }
    default:
      return [];
  }
}
