/**
 * Witnesses for behavior that is allowed, so no check reports it. They are used in the exhibits of
 * claims that are false as stated.
 */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { GROUP_WITNESSES } from "./group-witnesses.ts";
import { METADATA_WITNESSES } from "./metadata-witnesses.ts";
import { QUORUM_WITNESSES } from "./quorum-witnesses.ts";
import { TRANSACTION_WITNESSES } from "./transaction-witnesses.ts";
import { acknowledged, firstSeen, seconds, type Witness } from "./witness.ts";

const NOT_LEADER_OR_FOLLOWER = 6;

function givenUpAndRead(): Witness {
  return () => (result) => {
    const givenUp = new Map<string, number>();
    for (const { type, f, value, time } of result.history) {
      for (const micro of value) {
        if (micro.f === "send" && f === "send" && type === "info") givenUp.set(micro.value, time);
        if (micro.f !== "poll" || type !== "ok") continue;
        for (const { value: polled, key, offset } of micro.records) {
          const since = givenUp.get(polled);
          if (since === undefined) continue;
          return `"${polled}": the producer gave up at ${seconds(since)}, but the record was read at offset ${offset} of ${key} at ${seconds(time)}`;
        }
      }
    }
    return null;
  };
}

function storedTwice(): Witness {
  return () => (result) => {
    const places = new Map<string, number>();
    for (const { value } of result.history) {
      for (const micro of value) {
        if (micro.f !== "poll") continue;
        for (const { value: polled, key, offset } of micro.records) {
          const known = places.get(`${key} ${polled}`);
          if (known !== undefined && known !== offset) {
            return `"${polled}" is stored at offsets ${known} and ${offset} of ${key}`;
          }
          places.set(`${key} ${polled}`, offset);
        }
      }
    }
    return null;
  };
}

function twoControllers(): Witness {
  return (trial) => {
    const believing = new Map<number, number>();
    return firstSeen((fact, at) => {
      if (fact.kind === "ControllerResigned" || fact.kind === "BrokerStarting") {
        believing.delete(fact.broker);
      }
      if (fact.kind !== "ControllerElected") return null;
      for (const [other, epoch] of believing) {
        const running = trial.cluster.brokers.some(
          (one) => one.name === `b${other}` && one.running,
        );
        if (other === fact.broker || !running) continue;
        return `broker ${fact.broker} was elected controller with epoch ${fact.controllerEpoch} at ${seconds(at)}, while broker ${other} still acted as the controller of epoch ${epoch}`;
      }
      believing.set(fact.broker, fact.controllerEpoch);
      return null;
    })(trial);
  };
}

function acknowledgedWithoutController(): Witness {
  return firstSeen((fact, at, { cluster, roles }) => {
    if (!acknowledged(fact)) return null;
    const controller = roles.controller();
    if (cluster.brokers.some((broker) => broker === controller && broker.running)) return null;
    return `a write was acknowledged at ${seconds(at)}, while no running broker was controller`;
  });
}

function acknowledgedWithoutZooKeeper(): Witness {
  return firstSeen((fact, at, { cluster }) => {
    if (!acknowledged(fact) || cluster.zooKeepers.some(({ running }) => running)) return null;
    return `a write was acknowledged at ${seconds(at)}, while no ZooKeeper server was running`;
  });
}

/** The plan's first network partition isolates the leader, and no other is elected before it heals. */
function uselessLeaderKept(): Witness {
  return (trial) => {
    const elections: number[] = [];
    const commits: number[] = [];
    trial.world.observers.onAny((observation, _, at) => {
      const fact = observation as KafkaObservation;
      if (fact.kind === "PartitionLeaderElected") elections.push(at);
      if (acknowledged(fact)) commits.push(at);
    });
    return ({ plan }) => {
      const cut = plan.faults[0];
      if (cut === undefined || cut.duration === null) return null;
      const [from, to] = [cut.at, cut.at + cut.duration];
      const during = (times: readonly number[]) =>
        times.some((at) => at > from + 1_000_000 && at < to);
      if (during(elections) || during(commits)) return null;
      return `from ${seconds(from)} to ${seconds(to)} no write was acknowledged, and no other leader was elected`;
    };
  };
}

/** The plan's first fault stops a follower from fetching, and the leader removes it from the ISR. */
function leftInTime(): Witness {
  return (trial) => {
    const proposals: number[] = [];
    const lag = trial.cluster.config["replica.lag.time.max.ms"] * 1000;
    trial.world.observers.onAny((observation, _, at) => {
      const fact = observation as KafkaObservation;
      if (fact.kind === "IsrProposed" && fact.proposed.length < fact.isr.length) proposals.push(at);
    });
    return ({ plan }) => {
      const begin = plan.faults[0]?.at ?? 0;
      const left = proposals.find((at) => at > begin);
      if (left === undefined || left - begin <= lag || left - begin > lag * 1.6) return null;
      return `a follower cut off at ${seconds(begin)} was proposed for removal from the ISR at ${seconds(left)}, after ${((left - begin) / lag).toFixed(2)} times replica.lag.time.max.ms`;
    };
  };
}

function joinedBehind(): Witness {
  return (trial) => {
    const ends = new Map<string, number>();
    return firstSeen((fact, at) => {
      if (fact.kind === "LogAppended") {
        const { baseOffset, records } = fact.batch;
        ends.set(`${fact.broker} ${fact.topic}-${fact.partition}`, baseOffset + records.length);
      } else if (fact.kind === "LogTruncated" || fact.kind === "LogLoaded") {
        const end = fact.kind === "LogLoaded" ? fact.logEndOffset : fact.to;
        ends.set(`${fact.broker} ${fact.topic}-${fact.partition}`, end);
      } else if (fact.kind === "IsrProposed") {
        const name = `${fact.topic}-${fact.partition}`;
        const joining = fact.proposed.find((id) => !fact.isr.includes(id));
        if (joining === undefined) return null;
        const leaderEnd = ends.get(`${fact.broker} ${name}`) ?? 0;
        const end = ends.get(`${joining} ${name}`) ?? 0;
        if (end >= leaderEnd) return null;
        return `broker ${joining} was proposed for the ISR of ${name} at ${seconds(at)} with log end offset ${end}, while the leader's was ${leaderEnd}`;
      }
      return null;
    })(trial);
  };
}

/** With only an offset in the response, the follower would have kept records that the leader lacks. */
function truncatedBelowEpochEnd(): Witness {
  return (trial) => {
    const epochEnds = new Map<string, number>();
    trial.world.observers.onStep("EpochEndReceived", ({ broker, topic, partition, endOffset }) => {
      epochEnds.set(`${broker} ${topic}-${partition}`, endOffset);
    });
    return firstSeen((fact, at) => {
      if (fact.kind !== "LogTruncated" || fact.reason !== "divergence") return null;
      const name = `${fact.topic}-${fact.partition}`;
      const end = epochEnds.get(`${fact.broker} ${name}`) ?? 0;
      if (fact.to >= end) return null;
      return `broker ${fact.broker} truncated ${name} to offset ${fact.to} at ${seconds(at)}, although its leader returned the end offset ${end}`;
    })(trial);
  };
}

function sentToFormerLeader(): Witness {
  return firstSeen((fact, at) => {
    if (fact.kind !== "ProduceAnswered" || fact.errorCode !== NOT_LEADER_OR_FOLLOWER) return null;
    return `broker ${fact.broker} rejected a write to ${fact.topic}-${fact.partition} at ${seconds(at)} because it was not the leader`;
  });
}

export const WITNESSES = {
  "given up, and read": givenUpAndRead(),
  "stored twice": storedTwice(),
  "two controllers by their own belief": twoControllers(),
  "acknowledged without a controller": acknowledgedWithoutController(),
  "acknowledged without ZooKeeper": acknowledgedWithoutZooKeeper(),
  "useless leader kept": uselessLeaderKept(),
  "left the ISR between 1 and 1.5 lag times": leftInTime(),
  "joined behind the leader's end": joinedBehind(),
  "truncated below the leader's end offset": truncatedBelowEpochEnd(),
  "sent to a former leader": sentToFormerLeader(),
  ...GROUP_WITNESSES,
  ...TRANSACTION_WITNESSES,
  ...QUORUM_WITNESSES,
  ...METADATA_WITNESSES,
} as const satisfies { readonly [name: string]: Witness };

export type WitnessName = keyof typeof WITNESSES;
