/**
 * Finds the poor health that Kafka's metrics miss after a second failure. Without a working control plane,
 * a dead broker stays in its ISRs, and a partition without a leader has no broker to report its missing
 * replicas.
 */

import type { AppliedFault } from "../../../faults/injector.ts";
import { clipped, OUTAGE_FROM, type Span } from "../../../observe/spans.ts";
import { Gauge } from "../../../observe/state/gauge.ts";
import type { HiddenStates } from "../../../observe/state/health.ts";
import { brokerName } from "../../../observe/state/roles.ts";
import type { Micros } from "../../../sim/index.ts";
import type { HistoryRecorder } from "../../../workloads/history-recorder.ts";
import { effectiveMinIsr, type Recorded } from "../outages/past-state.ts";
import { topicOfKey } from "../records/topic-incarnations.ts";
import { cutsAmong, cutsFromQuorum, isCutting } from "../traffic/fault-effects.ts";
import type { RecordedState } from "./cluster-watch.ts";

/** A span in which a replica was of no use. */
interface Absence extends Span {
  readonly broker: number;
}

interface Evidence extends Recorded {
  readonly recorder: Pick<HistoryRecorder, "clients">;
}

export function hiddenStates(recorded: Evidence, end: Micros): HiddenStates {
  const { watch, facts } = recorded;
  const hidden = { underReplicated: new Gauge(), underMinIsr: new Gauge(), offline: new Gauge() };
  const changes = watch.changesOf([]);
  for (const name of watch.partitions) {
    const states = watch.statesOf(name);
    const failures = failuresOf(name, recorded);
    const absences = [
      ...failures.filter((failure) => isOverdue(failure, states, recorded, end)),
      ...overdueFollowers(name, recorded),
    ];
    if (failures.length + absences.length === 0 && states.every(({ leader }) => leader >= 0))
      continue;
    const topic = topicOfKey(name);
    const times = [
      ...watch.ownChangesOf(name),
      ...changes,
      ...[...failures, ...absences].flatMap(({ from, to }) => [from, to]),
    ];
    for (const at of [...new Set(times)].sort((a, b) => a - b)) {
      const state = stateAt(states, at);
      if (state === undefined) continue;
      const { leader, isr, replicas } = state;
      const isAmong = (spans: readonly Absence[], id: number): boolean =>
        spans.some(({ broker, from, to }) => broker === id && from <= at && at < to);
      const hasNoSuccessor = isr.length > 0 && isr.every((id) => isAmong(failures, id));
      const isAbsent = (id: number): boolean =>
        hasNoSuccessor || (leader < 0 && !watch.isRegistered(id, at)) || isAmong(absences, id);
      const inSync = isr.filter((id) => !isAbsent(id)).length;
      const isHidden =
        replicas.length > 0 && (leader < 0 || inSync < isr.length) && !watch.isDeleted(name, at);
      const required = effectiveMinIsr(facts, topic, watch.minIsrAt(topic, at), replicas.length);
      // With one replica, there is no earlier failure to hide.
      const isReplicated = isHidden && replicas.length > 1;
      hidden.underReplicated.set(name, isReplicated && inSync < replicas.length, at);
      hidden.underMinIsr.set(name, isReplicated && inSync < required, at);
      hidden.offline.set(name, isHidden && isAbsent(leader), at);
    }
  }
  return hidden;
}

function stateAt(states: readonly RecordedState[], time: Micros): RecordedState | undefined {
  return states.findLast(({ at }) => at <= time);
}

/** Returns the spans in which the faults that were in force passed a test. */
function spansOfFaults(
  faults: readonly AppliedFault[],
  test: (inForce: AppliedFault[], at: Micros) => boolean,
): Span[] {
  const gauge = new Gauge();
  const cuts = faults.filter(isCutting);
  for (const time of cuts.flatMap(({ at, end }) => [at, end ?? at]).sort((a, b) => a - b))
    gauge.set(
      "",
      test(
        cuts.filter(({ at, end }) => at <= time && time < (end ?? Infinity)),
        time,
      ),
      time,
    );
  return gauge.within({ from: 0, to: Infinity });
}

/**
 * Returns when a replica was cut off from the quorum, and from what it needs to be of use. A follower needs
 * its leader, and a leader needs a client.
 */
function isolations(partition: string, broker: number, evidence: Evidence): Span[] {
  const { watch, facts, faults, recorder } = evidence;
  const own = brokerName(broker);
  const brokers = facts.brokerIds.map(brokerName);
  const clients = recorder.clients.map(({ name }) => name);
  return spansOfFaults(faults, (inForce, at) => {
    const isCut = (node: string, peer: string): boolean =>
      cutsAmong(inForce, node, peer, watch.traffic).length > 0;
    const isUnreachable = (node: string): boolean =>
      (clients.length > 0 ? clients : brokers).every((peer) => peer === node || isCut(node, peer));
    if (!cutsFromQuorum(inForce, own, watch.votersAt(at), watch.traffic)) return false;
    const leader = brokerName(stateAt(watch.statesOf(partition), at)?.leader ?? -1);
    return isCut(own, leader) || (isUnreachable(own) && isUnreachable(leader));
  });
}

/** A restarted replica is back once it has a role again. */
function stopSpans(partition: string, broker: number, { watch }: Recorded): Span[] {
  return watch.stopsOf(brokerName(broker)).map((stop) => {
    const to =
      stop.state === "paused"
        ? watch.restartAfter(brokerName(broker), stop)
        : watch.beliefs.of(partition).find((role) => role.broker === broker && role.at > stop.at)
            ?.at;
    return { from: stop.at, to: to ?? Infinity };
  });
}

/** Returns when a broker had been elected, and did not know it. */
function unawareTerms(partition: string, broker: number, { watch }: Recorded): Span[] {
  const states = watch.statesOf(partition);
  return states.flatMap(({ at, leader, leaderEpoch }, index) => {
    if (leader !== broker || states[index - 1]?.leader === broker) return [];
    // It may still be serving clients in an earlier epoch.
    if (watch.actsAsLeader(partition, brokerName(broker), at)) return [];
    const end = states.find((later, position) => position > index && later.leader !== broker);
    const role = watch.beliefs
      .of(partition)
      .find((belief) => belief.broker === broker && belief.leaderEpoch >= leaderEpoch);
    return { from: at, to: Math.min(end?.at ?? Infinity, role?.at ?? Infinity) };
  });
}

/** Returns the failures of a partition's replicas. A shorter one than an outage does not count. */
function failuresOf(partition: string, evidence: Evidence): Absence[] {
  const { watch } = evidence;
  const brokers = new Set(watch.statesOf(partition).flatMap(({ isr }) => isr));
  return [...brokers]
    .flatMap((broker) =>
      [
        ...stopSpans(partition, broker, evidence),
        ...watch.offlineLogSpans(partition, broker),
        ...isolations(partition, broker, evidence),
        ...unawareTerms(partition, broker, evidence),
      ].map((span) => ({ ...span, broker })),
    )
    .filter(({ from, to }) => to - from >= OUTAGE_FROM);
}

/** True if no ordinary failover made up for the failure. */
function isOverdue(
  { broker, from, to }: Absence,
  states: readonly RecordedState[],
  { facts }: Recorded,
  end: Micros,
): boolean {
  const due = from + facts.patience.removal;
  const { leader = -1, isr = [] } = stateAt(states, due) ?? {};
  return due < Math.min(to, end) && (leader < 0 || isr.includes(broker));
}

/** Returns when followers failed to fetch for longer than their leader would have let them. */
function overdueFollowers(partition: string, recorded: Recorded): Absence[] {
  const { watch, facts } = recorded;
  const limit = Math.max(facts.patience.shrink, facts.patience.removal);
  const states = watch.statesOf(partition);
  return watch.stalls.of(partition).flatMap(({ since, to: end, leader, behind }) => {
    if (end - since <= limit) return [];
    const stall = { from: since, to: end };
    return (stateAt(states, since + limit)?.isr ?? []).flatMap((broker) => {
      const cuts = cutsAmong(
        recorded.faults,
        brokerName(broker),
        brokerName(leader),
        watch.traffic,
      );
      const spans = behind.includes(broker)
        ? [stall]
        : clipped(
            spansOfFaults(cuts, (inForce) => inForce.length > 0),
            stall,
          );
      return spans.filter(({ from, to }) => to - from > limit).map((span) => ({ ...span, broker }));
    });
  });
}
