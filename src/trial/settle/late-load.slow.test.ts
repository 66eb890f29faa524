/** Whichever listed fault blocks a kind of client for the whole load, the trial is judged on one of its writes. */
import { describe, expect, test } from "vitest";
import { failureFile, parseFailureFile } from "../../analysis/replay/failure-file.ts";
import { recordedOptions } from "../../analysis/replay/recorded-options.ts";
import { resolveScenario } from "../../scenario/scenario.ts";
import { parseScenarioFile } from "../../scenario/scenario-file.ts";
import { runTrial } from "../trial.ts";

function trialOf(fields, seed = "1") {
  const text = JSON.stringify({
    name: "blocked",
    timeouts: "fast",
    duration: "1s",
    cluster: { zookeeper: 1 },
    topics: [{ name: "orders", partitions: 1 }],
    ...fields,
  });
  return { scenario: resolveScenario(parseScenarioFile(text, "blocked"), seed), seed };
}

const IMPATIENT = { "max.block.ms": 20, retries: 0 };

function* main(client) {
  const producer = client.producer(IMPATIENT);
  for (let n = 0; !client.stopped; n++) {
    producer.send({ topic: "orders", key: "k", value: `mine ${client.context.incarnation} ${n}` });
    yield* client.context.sleep(300_000);
  }
}
const own = { workloads: [{ name: "mine", main }] };

/** Each kind's clients, and how the values that it writes start. */
const KINDS = {
  producers: [{ producers: [{ rate: 5 }] }, ["p"]],
  "impatient producers": [{ producers: [{ rate: 5, config: IMPATIENT }] }, ["p"]],
  "transfers that mostly abort": [{ transfers: { count: 1, aborts: 80 } }, ["t"]],
  "producers and transfers": [{ producers: [{ rate: 5 }], transfers: { count: 1 } }, ["p", "t"]],
  "a custom workload": [{}, ["mine"], own],
  "producers and a custom workload": [{ producers: [{ rate: 5 }] }, ["p", "mine"], own],
};

const hasWritten = ({ history }, start) =>
  history.some(
    ({ type, value }) =>
      type === "ok" && value.some((op) => op.f === "send" && op.value.startsWith(start)),
  );

describe.each(Object.entries(KINDS))("%s", (_, [clients, starts, own]) => {
  const targets = own ? ["brokers"] : ["clients", "brokers"];
  const faults = ["kill", "pause", "partition"].flatMap((kind) =>
    targets.map((target) => ({ [kind]: target, at: "0s" })),
  );

  test.each(faults)("write after %j", (fault) => {
    const result = runTrial({ ...trialOf({ ...clients, faults: [fault] }), own });
    expect([result.status, result.why]).toEqual(["passed", null]);
    expect(starts.filter((start) => hasWritten(result, start))).toEqual(starts);
  });
});

test.each([
  ["no fault fired", { producers: [{ start: "5s" }] }],
  [
    "they start after the load",
    { producers: [{ start: "5s" }], faults: [{ kill: "b1", at: "0s" }] },
  ],
  [
    "their records are too large",
    { producers: [{ config: { "max.request.size": 1 } }], faults: [{ kill: "b3", at: "0s" }] },
  ],
])("the producers do not go on if %s", (_, fields) => {
  expect(runTrial(trialOf(fields)).lateLoad).toBeUndefined();
});

test.each([
  [{ producers: [{ rate: 5 }] }],
  [{ transfers: { count: 1, aborts: 95 } }],
  [{ cluster: { brokers: 0 }, topics: [], zookeeperClients: { count: 1 } }],
])("a failure file with %j replays as it was recorded, with its late load", (clients) => {
  const trial = trialOf({ ...clients, faults: [{ pause: "clients", at: "0s" }] });
  const result = runTrial(trial);
  expect(result.lateLoad).toBe(true);
  const text = JSON.stringify(failureFile(result, { version: "1.0.0", build: "test" }));
  const replayed = runTrial(recordedOptions(parseFailureFile(text, "failure.json")));
  expect(replayed.fingerprint).toBe(result.fingerprint);
});
