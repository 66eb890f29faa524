/** Witnesses for allowed KRaft behavior involving topics, partitions and replicas. */
import type { KafkaObservation } from "../../model/kafka/observations.ts";
import { SECOND } from "../../sim/index.ts";
import type { Trial } from "../../trial/trial.ts";
import { acknowledged, firstSeen, seconds, type Witness } from "./witness.ts";

/** Observes the results of admin operations. */
function watchOperator(
  trial: Trial,
  ended: (operation: string, error: string | null, at: number) => void,
): void {
  trial.world.observers.on("AdminEnded", ({ operation, error }, _node, at) => {
    ended(operation, error, at);
  });
}

/** Partitions were added, but the admin client got an error. */
function rejectedButApplied(): Witness {
  return (trial) => {
    const before = trial.view.topics.get("orders")?.length ?? 0;
    let found: string | null = null;
    watchOperator(trial, (operation, error, at) => {
      const length = trial.view.topics.get("orders")?.length ?? 0;
      if (error === null || length === before) return;
      found ??= `"${operation}" failed with ${error} at ${seconds(at)}, but the topic already had ${length} partitions`;
    });
    return () => found;
  };
}

function deletedWithoutBroker(): Witness {
  return (trial) => {
    let found: string | null = null;
    watchOperator(trial, (operation, error, at) => {
      const down = trial.cluster.brokers.find(({ running }) => !running);
      if (!operation.startsWith("delete ") || error !== null || down === undefined) return;
      found ??= `"${operation}" succeeded at ${seconds(at)}, while ${down.name} was down`;
    });
    return () => found;
  };
}

function rejectedNewTopic(): Witness {
  return (trial) => {
    let created = -1;
    watchOperator(trial, (operation, error, at) => {
      if (operation.startsWith("create ") && error === null) created = at;
    });
    return firstSeen((fact, at) => {
      if (created < 0 || fact.kind !== "ProduceAnswered" || fact.errorCode === 0) return null;
      return `the topic was created at ${seconds(created)}, but broker ${fact.broker} rejected a record for it at ${seconds(at)}`;
    })(trial);
  };
}

/** A record sent before its topic was deleted is read from the recreated topic. */
function lateForFormerTopic(): Witness {
  return (trial) => {
    let deleted = -1;
    let created = -1;
    watchOperator(trial, (operation, error, at) => {
      if (error !== null) return;
      if (operation.startsWith("delete ") && deleted < 0) deleted = at;
      if (operation.startsWith("create ") && created < 0) created = at;
    });
    return ({ history }) => {
      if (created < 0) return null;
      const sent = new Map<string, number>();
      for (const { type, f, value, time } of history) {
        for (const micro of value) {
          if (micro.f === "send" && f === "send" && type === "invoke") sent.set(micro.value, time);
          if (micro.f !== "poll" || type !== "ok" || time < created) continue;
          for (const { value: polled, key, offset } of micro.records) {
            const at = sent.get(polled) ?? created;
            if (at >= deleted) continue;
            return `"${polled}" was sent at ${seconds(at)}; the topic was deleted at ${seconds(deleted)} and recreated at ${seconds(created)}; the record was read from the new topic, at offset ${offset} of ${key}`;
          }
        }
      }
      return null;
    };
  };
}

// --- elections and ISRs -------------------------------------------------------------------------------

/** Returns each replica's log end offset, as stored on disk. */
function endsOf(trial: Trial, topic: string, partition: number): Map<number, number> {
  const ends = new Map<number, number>();
  for (const [broker, replica] of trial.view.partition(topic, partition).replicas.entries()) {
    if (replica !== undefined) ends.set(broker, replica.logEndOffset);
  }
  return ends;
}

function longerLogPassedOver(): Witness {
  return firstSeen((fact, at, trial) => {
    if (fact.kind !== "PartitionLeaderElected") return null;
    const { topic, partition, leader } = fact;
    const ends = endsOf(trial, topic, partition);
    const own = ends.get(leader) ?? 0;
    const longer = [...ends].find(([id, end]) => {
      return (
        end > own && trial.cluster.brokers.some(({ name, running }) => name === `b${id}` && running)
      );
    });
    if (longer === undefined) return null;
    return `broker ${leader} was elected at ${seconds(at)} with log end offset ${own}, although live broker ${longer[0]} had ${longer[1]}`;
  });
}

/** The first admin operation enables unclean election for a leaderless partition. */
function waitedForUncleanElection(): Witness {
  return (trial) => {
    let allowed = -1;
    watchOperator(trial, (_operation, error, at) => {
      if (error === null && allowed < 0) allowed = at;
    });
    return firstSeen((fact, at) => {
      if (fact.kind !== "PartitionLeaderElected" || allowed < 0 || at - allowed < 2 * SECOND)
        return null;
      if (fact.strategy !== "unclean") return null;
      return `unclean election was enabled at ${seconds(allowed)} and took place ${seconds(at - allowed)} later`;
    })(trial);
  };
}

function acknowledgedByMinority(): Witness {
  return firstSeen((fact, at, { view }) => {
    if (fact.kind !== "ProduceAnswered" || !acknowledged(fact)) return null;
    const { state, replicas } = view.partition(fact.topic, fact.partition);
    const count = replicas.filter((replica) => replica !== undefined).length;
    if (state === null || 2 * state.isr.length > count) return null;
    return `broker ${fact.broker} acknowledged a record at ${seconds(at)} that only ${state.isr.length} of ${count} replicas had`;
  });
}

function changesOf(fact: KafkaObservation) {
  if (fact.kind !== "MetadataCommitted") return [];
  return fact.batches
    .flatMap(({ records }) => records)
    .filter((record) => record.type === "PartitionChange");
}

function isrChangedAlone(): Witness {
  return firstSeen((fact, at) => {
    const change = changesOf(fact).find(
      ({ isr, leader }) => isr !== undefined && leader === undefined,
    );
    if (change === undefined) return null;
    return `the ISR became [${change.isr?.join(", ")}] at ${seconds(at)} without a change of leader epoch`;
  });
}

/** The former leader has stopped its replica before its successor takes over. */
function gapAtTheEnd(): Witness {
  return (trial) => {
    let stopped: { readonly broker: number; readonly at: number } | null = null;
    return firstSeen((fact, at) => {
      if (fact.kind === "ReplicaStopped") stopped ??= { broker: fact.broker, at };
      if (fact.kind !== "BecameLeader" || stopped === null || at === stopped.at) return null;
      return `broker ${stopped.broker} stopped its replica at ${seconds(stopped.at)}, and broker ${fact.broker} became leader at ${seconds(at)}`;
    })(trial);
  };
}

export const METADATA_WITNESSES = {
  "refused, and done": rejectedButApplied(),
  "deleted while a broker was down": deletedWithoutBroker(),
  "a new topic refused records": rejectedNewTopic(),
  "a record came into the next topic of its name": lateForFormerTopic(),
  "a longer log was passed over": longerLogPassedOver(),
  "an allowed unclean election took its time": waitedForUncleanElection(),
  "acknowledged by a minority of the replicas": acknowledgedByMinority(),
  "the ISR changed within a leader epoch": isrChangedAlone(),
  "nobody led when a reassignment ended": gapAtTheEnd(),
} as const satisfies { readonly [name: string]: Witness };
