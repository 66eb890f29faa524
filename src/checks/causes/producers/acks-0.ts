/** With acks=0 there is no response, so any fault between the producer and the log can lose a record. */

import type { Micros, PartitionShadow, Watch } from "../cause.ts";
import {
  defineCause,
  GONE,
  getOrCreate,
  identityOf,
  MILLISECOND,
  REWRITTEN,
  time,
} from "../cause.ts";
import { sizeOf } from "../shared/limits.ts";
import { onRejection } from "../shared/rejections.ts";
import { METADATA_AGE, onAcknowledged, SentRecords } from "../shared/sent-records.ts";

/** A producer on a healthy network notices a closed connection within this time. */
const DISCONNECT_NOTICED = 100 * MILLISECOND;

/** A fault that can affect records sent with acks=0, and until when. */
interface ProducerTrouble {
  readonly cause: string;
  readonly until: Micros;
}

export const ACKS_0 = defineCause({
  name: "acks-0",
  clause: "C-5",
  reason: "acks=0 does not wait for the broker",
  fact: "with `acks=0` the producer gets no response, and a fault, a leader change or the recreation of the topic happened around the time of sending, or a setting made the broker reject it, or its connection closed before a leader had appended it",
  reach:
    "records sent within a minute of that, or right after the rejected one, but none that a healthy leader rejected without a reason",
  producerSettings: { phrase: "acks=0", applyTo: ({ acks }) => acks === 0 },
  remedies: ["acks-all", "retries"],
  waives: [...GONE, ...REWRITTEN],
  watch(context) {
    const { observers, shadow, use, waive } = context;
    const isGroundless = watchRejections(context);
    const troubled = use(SentRecords).list((extent) =>
      waive({ ...extent, isReached: (_, finding) => !isGroundless(finding?.record ?? "") }),
    );
    /** The records that have run into no trouble yet, with the time of sending. */
    const unconfirmed = use(SentRecords).track(() => new Map<string, Micros>());
    /** When each fault started, by its kind and targets. */
    const faults = new Map<string, Micros>();
    let lastFault: ProducerTrouble | null = null;
    /** The last change of each partition's leader. Nothing tells a producer with acks=0 of it. */
    const moves = new Map<PartitionShadow, ProducerTrouble>();
    const waiveSince = (partition: PartitionShadow, since: Micros, cause: string): void => {
      const own = unconfirmed.known.get(partition);
      for (const [value, at] of own ?? []) {
        if (at < since) continue;
        const how = `the record was sent with acks=0 at ${time(at)}; ${cause}`;
        troubled.known.get(partition)?.set(value, how);
        own?.delete(value);
      }
    };
    onAcknowledged(context, 0, (partition, value, at) => {
      unconfirmed.of(partition, at).set(value, at);
      const trouble = [lastFault, moves.get(partition)].find((one) => one && at <= one.until);
      if (trouble) waiveSince(partition, at, trouble.cause);
    });
    observers.on("ApplicationDisconnected", (o, _node, at) => {
      const cause = `the record was sent with acks=0, and no leader had appended it when its connection closed at ${time(at)}`;
      troubled.of(shadow.partition(o.topic, o.partition), at).set(identityOf(o) ?? "", cause);
    });
    for (const kind of ["FaultStarted", "FaultEnded"] as const) {
      observers.on(kind, (o, _node, at) => {
        if (o.targets.every((target) => target.startsWith("zk"))) return;
        const name = `${o.fault.kind} on ${o.targets.join(", ")}`;
        const began = o.kind === "FaultStarted" ? at : (faults.get(name) ?? at);
        faults.set(name, began);
        const cause = `${name} started at ${time(began)}`;
        lastFault = { cause, until: at + METADATA_AGE };
        for (const one of unconfirmed.known.keys()) waiveSince(one, began - METADATA_AGE, cause);
      });
    }
    const disturb = (cause: string, at: Micros): void => {
      lastFault = { cause, until: at + METADATA_AGE };
      for (const one of unconfirmed.known.keys()) waiveSince(one, at - METADATA_AGE, cause);
    };
    observers.onStep("SaturationChanged", ({ isOfDisk }, _node, at) =>
      disturb(`a node's ${isOfDisk ? "disk" : "network"} was saturated at ${time(at)}`, at),
    );
    observers.onStep("DiskFilled", (_, _node, at) => disturb(`a disk was full at ${time(at)}`, at));
    shadow.onStateWritten((partition, { before, state, at }) => {
      const until = at + METADATA_AGE;
      if (before === null && partition.writes.length > 1) {
        moves.set(partition, { cause: `${partition.topic} was recreated at ${time(at)}`, until });
      }
      if (before === null || before.leader === state.leader) return;
      const change = `the leader of ${partition.name} changed at ${time(at)}`;
      const who = `${change} from ${leaderName(before.leader)} to ${leaderName(state.leader)}`;
      moves.set(partition, { cause: who, until });
      waiveSince(partition, at - METADATA_AGE, who);
    });
    watchStaticLimits(context);
  },
});

function leaderName(leader: number): string {
  return leader < 0 ? "no leader" : `broker ${leader}`;
}

/**
 * With acks=0, a broker that rejects a record can only close the connection. That also drops the records
 * that the producer has sent since, and it reports success for all of them.
 * Returns a test for the records that were rejected without a reason, which no fault excuses.
 */
function watchRejections(context: Watch): (value: string) => boolean {
  const { observers, waive } = context;
  /** The records that no leader has appended. */
  const unwritten = new Map<string, { readonly producer: string; readonly at: Micros }>();
  const groundless = new Set<string>();
  observers.on("RecordAcknowledged", (o, _node, at) => {
    if (o.acks === 0) unwritten.set(identityOf(o) ?? "", { producer: o.producer, at });
  });
  observers.on("LogAppended", ({ asLeader, batch }) => {
    if (!asLeader || unwritten.size === 0) return;
    for (const record of batch.records) unwritten.delete(identityOf(record) ?? "");
  });
  /** By explanation: the spans in which a producer's requests went to a connection that was closed. */
  const dropped = new Map<string, { readonly from: Micros; readonly to: Micros }[]>();
  const isAppended = (value: string): boolean => !unwritten.has(value);
  onRejection(context, isAppended, ({ at, broker, producer, values, limit, isGroundless }) => {
    if (isGroundless) for (const value of values) groundless.add(value);
    if (limit === undefined) return;
    const because = `broker ${broker} closed the connection of ${producer} to reject a batch with acks=0, because ${limit}`;
    const spans = getOrCreate(dropped, because, () => []);
    spans.push({ from: unwritten.get(values[0] ?? "")?.at ?? at, to: at + DISCONNECT_NOTICED });
    const has = (value: string): boolean => {
      const sent = unwritten.get(value);
      return (
        sent?.producer === producer &&
        spans.some(({ from, to }) => from <= sent.at && sent.at <= to)
      );
    };
    if (spans.length === 1) waive({ at, because, records: { has }, checks: GONE });
  });
  return (value) => groundless.has(value);
}

/** The connections of real client libraries are not observed, but settings that never change are known. */
function watchStaticLimits({ observers, facts, waive }: Watch): void {
  const dropped = new Map<string, { readonly records: Set<string>; until: Micros }>();
  observers.on("RecordAcknowledged", ({ producer, topic, acks, key, value }, _node, at) => {
    if (acks !== 0 || value === null) return;
    const size = sizeOf({ key, value });
    const limit = facts.writeLimits?.find(({ rejects, ...of }) => {
      if (of.topic !== topic || !of.producers.includes(producer)) return false;
      if (rejects === "all" || rejects === "unbuffered") return false;
      return rejects === "keyless" ? key === null : size > rejects.largerThan;
    });
    let own = dropped.get(producer);
    if (limit !== undefined && own === undefined) {
      dropped.set(producer, (own = { records: new Set(), until: at }));
      const because = `${limit.because}, and with acks=0 the producer is not told of a rejection`;
      waive({ at, because, records: own.records, checks: GONE });
    }
    if (own !== undefined && limit !== undefined) own.until = at + DISCONNECT_NOTICED;
    if (own !== undefined && at <= own.until) own.records.add(value);
  });
}
