/** The search for the three guarantees varies every setting that concerns replication. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { prepareGenerated } from "../../src/api/fast-check/generated-scenario.ts";
import { Trials } from "../../src/api/fast-check/trials.ts";
import { constantSettings } from "../../src/scenario/testing/generated-values.ts";
import { MIXED_SEARCH, OLDER_RELEASES } from "../support/runs.js";

const OF_REPLICATION =
  /replica|isr|leader|truncat|fetch|rack|alterPartition|shutdown|election|acks/i;

const BREAKS = "another value breaks a guarantee";
const UNUSED = "the search has one topic, which it creates itself, and no group or transaction";
const CONSTANT = {
  "producer acks": BREAKS,
  "topic unclean.leader.election.enable": BREAKS,
  "broker unclean.leader.election.enable": BREAKS,
  "broker feature.truncation": BREAKS,
  "broker unclean.leader.election.interval.ms": "it applies only to unclean elections",
  "broker min.insync.replicas": "the topic has a value of its own, which varies",
  "broker replica.socket.receive.buffer.bytes": "the search's small records never fill a window",
  "broker default.replication.factor": UNUSED,
  "broker offsets.topic.replication.factor": UNUSED,
  "broker transaction.state.log.replication.factor": UNUSED,
  "broker transaction.state.log.min.isr": UNUSED,
};

test("the search varies every setting of replication", () => {
  const scenarios = [MIXED_SEARCH, OLDER_RELEASES]
    .flatMap((parts) => fc.sample(new Trials(parts), { seed: 1, numRuns: 150 }))
    .map((trial) => prepareGenerated(trial).scenarioFor(String(trial.seed)).scenario);
  const constant = constantSettings(scenarios).filter((name) => OF_REPLICATION.test(name));
  expect(constant.sort()).toEqual(Object.keys(CONSTANT).sort());
});
