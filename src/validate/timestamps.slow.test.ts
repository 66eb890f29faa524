/** Record timestamps in whole trials: clocks that are set back, and topics with LogAppendTime. */
import { describe, expect, test } from "vitest";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../analysis/replay/failure-file.ts";
import { recordedTrial } from "../campaign/files/recorded-trial.ts";
import { TOOL } from "../campaign/version.ts";
import { faultFileSchema } from "../faults/schema.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { modelSession } from "../stories/commands/cluster.ts";
import { runTrial } from "../trial/trial.ts";

const DAY = 86_400_000_000;

function trialOf(fields, config = {}) {
  const tasks = { "log.initial.task.delay.ms": 500, "log.retention.check.interval.ms": 500 };
  const file = {
    name: "timestamps",
    description: "One broker checks its retention twice a second.",
    timeouts: "fast",
    duration: "4s",
    cluster: { brokers: 1, controllers: 1, config: tasks },
    topics: [{ name: "logs", replicationFactor: 1, config }],
    producers: [{ rate: 5, start: "1s" }],
    ...fields,
  };
  const scenario = resolveScenario(parseScenarioFile(JSON.stringify(file), "test"), "1");
  return { scenario, seed: "1" };
}

const setBack = (by) => ({ faults: [{ "clock-offset": "p1", at: "0s", by }] });

describe("records that are older than the retention expire", () => {
  test.each([
    ["-180d", {}, true],
    ["-6d", {}, false],
    ["-5m", { "retention.ms": 240_000 }, true],
    ["-3m", { "retention.ms": 240_000 }, false],
    ["-180d", { "message.timestamp.type": "LogAppendTime" }, false],
  ])("with a clock at %s and %j: %s", (by, config, expires) => {
    const { outcome, violations } = runTrial(trialOf(setBack(by), config));
    expect(violations).toEqual([]);
    expect(outcome.deleted > 0).toBe(expires);
  });

  test("with an explicit plan or a custom fault", () => {
    const { plan } = runTrial(trialOf(setBack("-180d")));
    const apply = ({ nodes }) => nodes.find(({ name }) => name === "p1").clock.jump(-180 * DAY);
    const own = { faults: [{ name: "set-back", at: "1ms", apply }] };
    expect(runTrial({ ...trialOf({}), plan }).outcome.deleted).toBeGreaterThan(0);
    expect(runTrial({ ...trialOf({}), own }).outcome.deleted).toBeGreaterThan(0);
  });
});

test("the nemesis sets no clock before 1970, and its plan repeats the trial", () => {
  const trial = trialOf({
    duration: "10s",
    producers: [{ count: 4, rate: 5 }],
    nemesis: { kinds: ["clock-jump"], clients: "only", intensity: "high" },
  });
  const times = [];
  const onWorld = ({ world }) =>
    world.observers.on("LogAppended", ({ batch }) => times.push(batch.baseTimestamp));
  const { plan, fingerprint, startDate } = runTrial({ ...trial, onWorld });
  expect(Math.min(...times)).toBeLessThan(startDate);
  expect(Math.min(...times)).toBeGreaterThan(0);
  expect(runTrial({ ...trial, plan }).fingerprint).toBe(fingerprint);
});

test("a story can set a clock back by years", () => {
  const { driver } = modelSession("cluster");
  driver.jumpClocks(["b1"], -3_650 * DAY);
  expect(driver.nodes("b1")[0].clock.wallMillis(0)).toBeGreaterThan(0);
});

test("a failure file without a start date repeats from 1970", () => {
  const result = runTrial({ ...trialOf(setBack("-180d")), startDate: 0 });
  const text = formatFailureFile(failureFile(result, TOOL));
  expect(text).not.toContain("startDate");
  expect(runTrial(recordedTrial(parseFailureFile(text, ""), [])).fingerprint).toBe(
    result.fingerprint,
  );
});

test("with LogAppendTime, producers, consumers and lookups see the broker's time, also after a retry", () => {
  const fault = { "drop-messages": "p1", type: "Produce.response", at: "1s", for: "2s" };
  const plan = { faults: [faultFileSchema.parse(fault)] };
  const fields = { duration: "8s", producers: [], consumers: [{}] };
  const seen = {};
  const onWorld = ({ world: { observers } }) => {
    observers.on("LogAppended", ({ topic }, _node, at) => {
      if (topic === "logs") seen.appended ??= Math.floor(at / 1_000);
    });
    observers.on("RecordSent", ({ attempt }) => {
      seen.isRetried ||= attempt > 1;
    });
    observers.on("RecordsPolled", ({ records }) => {
      seen.polled ??= records[0].timestamp;
    });
  };
  function* main(client) {
    const place = { topic: "logs", partition: 0 };
    const producer = client.producer({ "request.timeout.ms": 3_000 });
    yield* client.context.sleep(1_000_000);
    const sent = yield* producer.send({ ...place, key: "k", value: "v", timestamp: 1 }).wait();
    const found = yield* client.admin().listOffset(place, 2);
    Object.assign(seen, { sent: sent.timestamp, found: found.timestamp });
  }
  const trial = trialOf(fields, { "message.timestamp.type": "LogAppendTime" });
  runTrial({ ...trial, plan, onWorld, own: { workloads: [{ name: "p1", main }] } });
  const time = seen.appended;
  expect(seen).toEqual({ appended: time, sent: time, polled: time, found: time, isRetried: true });
});
