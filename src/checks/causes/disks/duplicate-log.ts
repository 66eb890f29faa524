/**
 * A broker that runs without one of its log directories can create a replica again in another. Once the
 * directory is back, Kafka refuses to start until an operator has deleted one copy.
 */
import { defineCause, STALLED, time, type Waiver } from "../cause.ts";

interface Broker {
  /** Every log directory that it has started with. */
  readonly directories: Set<string>;
  /** Why its current process lacks one of them, or null. */
  missing: string | null;
  /** Describes the logs that it created while it lacked one, by partition name. */
  readonly created: Map<string, string>;
  readonly waivers: Waiver[];
  stall: Waiver | null;
}

export const DUPLICATE_LOG = defineCause({
  name: "duplicate-log",
  clause: "C-1",
  reason: "a broker does not start with a partition in two log directories",
  fact: "a broker created a log while one of its directories was offline or removed, and refuses to start because that directory is back with the same partition",
  reach: "that refusal, and stalls in the cluster until that broker runs a replica again",
  waives: [...STALLED, "KafkaStaysUp"],
  watch({ observers, waive }) {
    const brokers: Broker[] = [];
    const brokerOf = (node: number): Broker =>
      (brokers[node] ??= {
        directories: new Set(),
        missing: null,
        created: new Map(),
        waivers: [],
        stall: null,
      });
    observers.on("NodeStarted", (_, node) => {
      brokerOf(node).missing = null;
    });
    observers.on("LogDirectoryFailed", ({ broker, directory }, node, at) => {
      brokerOf(node).missing =
        `the log directory ${directory} of broker ${broker} failed at ${time(at)}`;
    });
    observers.on("BrokerStarting", ({ broker, directories = [] }, node, at) => {
      const own = brokerOf(node);
      for (const name of directories) own.directories.add(name);
      const removed = [...own.directories].find((name) => !directories.includes(name));
      if (removed === undefined) return;
      own.missing = `broker ${broker} restarted without its log directory ${removed} at ${time(at)}`;
    });
    // The broker's error alone is no evidence: it must name a log that was seen to start from nothing.
    observers.on("LogLoaded", ({ topic, partition, logEndOffset }, node, at) => {
      const { missing, created, waivers } = brokerOf(node);
      if (missing === null || logEndOffset > 0) return;
      const excuse = { kind: "duplicate-log", node, partition: `${topic}-${partition}` } as const;
      const because = `${missing}, and the broker opened an empty log for ${topic}-${partition} in another directory at ${time(at)}`;
      created.set(excuse.partition, because);
      waivers.push(waive({ at, because, checks: [excuse] }));
    });
    observers.on("QuorumNodeHalted", ({ duplicateLog }, node, at) => {
      const own = brokerOf(node);
      const cause = own.created.get(duplicateLog ?? "");
      if (cause === undefined) return;
      const because = `${cause}; at ${time(at)} it found both copies and refused to start`;
      own.stall ??= waive({ at, because, checks: STALLED });
    });
    for (const kind of ["BecameLeader", "BecameFollower"] as const) {
      observers.on(kind, (_, node, at) => {
        const own = brokerOf(node);
        own.stall?.close(at);
        own.stall = null;
        if (own.missing !== null) return;
        own.created.clear();
        for (const waiver of own.waivers.splice(0)) waiver.close(at);
      });
    }
  },
});
