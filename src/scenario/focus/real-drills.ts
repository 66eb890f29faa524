/**
 * Drills open a focused trial on real Kafka. A search there has only a few trials of each focus, so these
 * steps are not left to chance. Each drill returns its length in milliseconds.
 */

import type { Fields } from "../fields.ts";
import { BAD_DISK } from "../situations/situation.ts";
import type { Draft } from "./draft.ts";
import type { FocusName } from "./names.ts";

type Drill = (trial: Draft) => number;

const COMPACTED = {
  "cleanup.policy": "compact",
  "segment.bytes": 600,
  "min.cleanable.dirty.ratio": 0.01,
  "delete.retention.ms": 500,
};

/** Gives small logs index entries, and deletes their files within the trial once a broker has restarted. */
function scaleDown(trial: Draft): number {
  const set = {
    "index.interval.bytes": trial.pick(1, 200),
    ...trial.sometimes(3, { "compression.type": "gzip" }),
  };
  trial.operate(0, { configure: "orders", set });
  for (const id of trial.brokerIds)
    trial.operate(0, { reconfigure: `b${id}`, set: { "log.segment.delete.delay.ms": 2_000 } });
  return 0;
}

function probe(...subjects: readonly string[]): Drill {
  return (trial) => {
    for (const [i, subject] of subjects.entries()) trial.operate(100 * i, { probe: subject });
    return 1_000;
  };
}

/** Adds a topic with a producer of its own. */
function addTopic(trial: Draft, name: string, config: Fields, replicationFactor = 3): void {
  for (const producer of trial.producers) producer["topics"] ??= ["orders"];
  trial.topic(name, 1, config, replicationFactor);
  trial.producers.push({ rate: 8, keys: 10, topics: [name], config: { "batch.size": 400 } });
}

/** Only the checkpoint remembers a log start offset within a segment. */
function deleteRecords(trial: Draft): number {
  trial.config["log.flush.start.offset.checkpoint.interval.ms"] = trial.pick(200, 200, 60_000);
  addTopic(trial, "events", {});
  trial.operate(0, { "delete-records": "events-0", before: 3 });
  return 0;
}

function moveLogs(trial: Draft): number {
  trial.config["log.dirs"] = "data1,data2";
  addTopic(trial, "prices", COMPACTED);
  for (const name of ["orders-0", "prices-0"]) trial.operate(0, { "move-logs": name });
  return 1_200;
}

/** The first directory has the metadata log, so its failure would end the process. */
function failDirectory(trial: Draft): number {
  const broker = `b${trial.pick(...trial.brokerIds)}`;
  trial.waivers.push(...BAD_DISK);
  trial.fault(0, { "io-error": broker, directory: "data2", for: "1s" });
  trial.fault(1_200, { stop: broker, for: "1100ms" });
  trial.operate(3_200, { "create-topic": "brief", partitions: 2 });
  trial.operate(3_400, { "delete-topic": "brief" });
  return 3_200;
}

/** The follower leads afterward, so that clients see what it has made of its log. */
function passFollower(trial: Draft): number {
  const to = trial.random.sample(trial.brokerIds, 3);
  trial.fault(450, { stop: `b${to[0]}`, for: "1400ms" });
  trial.operate(1_600, { "delete-records": "orders-0" });
  trial.operate(2_800, { reassign: "orders-0", to });
  trial.operate(3_000, { elect: "preferred", of: ["orders-0"] });
  trial.operate(3_200, { describe: "topics" });
  return 3_400;
}

/** Deleted records limit the checks of transactions, so half of the trials keep theirs. */
function passFollowerInTransaction(trial: Draft): number {
  if (trial.oneIn(2)) return 0;
  trial.fault(0, {
    "delay-messages": "brokers",
    type: "EndTxn.request",
    by: "500ms",
    for: "500ms",
  });
  return passFollower(trial);
}

/** The reassignment waits for a stopped broker, which KRaft then unregisters. */
function cancelReassignment(trial: Draft): number {
  const [first, second, absent] = trial.random.sample(trial.brokerIds, 3);
  trial.operate(0, { reassign: "orders-0", to: [first, second] });
  trial.fault(300, { stop: `b${absent}`, for: "1600ms" });
  trial.operate(900, { reassign: "orders-0", to: [absent, first] });
  trial.operate(1_050, { describe: "topics" });
  trial.operate(1_200, { "cancel-reassignment": "orders-0" });
  if (trial.isKRaft) trial.operate(1_400, { unregister: `b${absent}` });
  trial.operate(2_600, { reassign: "orders-0", to: [first, second, absent] });
  return 3_000;
}

/** The former leader has to truncate records that it has already compacted. */
function electUncleanly(trial: Draft): number {
  const [leader, behind] = trial.random.sample(trial.brokerIds, 2);
  Object.assign(trial.config, { "log.cleaner.backoff.ms": 300, "log.initial.task.delay.ms": 200 });
  addTopic(trial, "prices", { ...COMPACTED, "min.insync.replicas": 1 }, 2);
  trial.operate(0, { reassign: "prices-0", to: [leader, behind] });
  trial.fault(500, { stop: `b${behind}`, for: "2600ms" });
  trial.fault(2_300, { stop: `b${leader}`, for: "2600ms" });
  const automatic = { configure: "prices", set: { "unclean.leader.election.enable": true } };
  trial.operate(3_800, trial.oneIn(2) ? automatic : { elect: "unclean", of: ["prices-0"] });
  return 6_000;
}

/** The remaining two voters are a majority, so the leader must stay. */
function loseVoter(trial: Draft): number {
  trial.fault(0, { kill: "any(except(controllers, controller-leader))", for: "1s" });
  return 1_400;
}

const DRILLS: { readonly [Name in FocusName]?: readonly Drill[] } = {
  replication: [scaleDown, probe("topics", "settings"), cancelReassignment, electUncleanly],
  log: [
    scaleDown,
    probe("records", "log", "cluster"),
    deleteRecords,
    moveLogs,
    failDirectory,
    passFollower,
  ],
  quorum: [probe("cluster"), loseVoter],
  producer: [scaleDown, probe("records")],
  transactions: [scaleDown, passFollowerInTransaction],
};

/** Postpones the rounds until the drills are over. */
export function addDrills(name: FocusName, trial: Draft): void {
  for (const drill of DRILLS[name] ?? []) {
    trial.now = trial.start;
    trial.start += drill(trial);
  }
}
