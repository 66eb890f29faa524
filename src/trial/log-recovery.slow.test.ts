import { expect, test } from "vitest";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { formatResync } from "./conditions/resync-time.ts";
import { runTrial } from "./trial.ts";

const EXISTING = { size: "100MB", config: { "retention.ms": 86_400_000 } };

function run(faults, { topic = EXISTING, ...fields } = {}) {
  const text = JSON.stringify({
    kafka: "4.4",
    timeouts: "fast",
    duration: "30s",
    cluster: { controllers: 1 },
    topics: [{ name: "orders", replicas: [[1, 2]], ...topic }],
    producers: [{ rate: 2 }],
    consumers: [],
    capacity: { brokers: { disk: { rate: "10MB/s" } } },
    faults,
    ...fields,
  });
  const scenario = resolveScenario(parseScenarioFile(text, "recovery.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

const down = (kind, at = "5s") => ({ [kind]: "b2", at, for: "4s" });
const secondsOf = ({ outcome }) => Math.round((outcome.resync.recovery ?? 0) / SECOND);

test("a partition that needs the broker takes no writes during its recovery, and the crash is blamed", () => {
  const topic = { ...EXISTING, config: { ...EXISTING.config, "min.insync.replicas": 2 } };
  const { status, outcome } = run([down("kill")], { topic });
  expect(status).toBe("passed");
  expect(formatResync(outcome.resync)).toMatch(/10\.0s to recover its logs \(lower segment.bytes/);
  const [outage] = outcome.outages;
  expect(outage.to - outage.from).toBeGreaterThan(13 * SECOND);
  expect(JSON.stringify(outage)).toMatch(/to recover its logs.*kill/);
});

test("a clean stop and a disk without a rate take no time", () => {
  expect(secondsOf(run([down("stop")]))).toBe(0);
  expect(secondsOf(run([down("kill")], { capacity: {} }))).toBe(0);
});

test("the page cache survives a kill, but not a power loss", () => {
  const load = { topic: { config: { "flush.messages": 1 } }, producers: [{ throughput: "2MB/s" }] };
  expect(secondsOf(run([down("kill", "15s")], load))).toBe(0);
  expect(secondsOf(run([down("power-off", "15s")], load))).toBe(3);
});

test.each([
  [1, 4],
  [2, 2],
  [8, 2],
])("%i threads validate two logs of 1 GB on a fast disk in %i seconds", (threads, seconds) => {
  const result = run([down("kill")], {
    cluster: { controllers: 1, config: { "num.recovery.threads.per.data.dir": threads } },
    topic: {
      ...EXISTING,
      size: "2GB",
      replicas: [
        [1, 2],
        [1, 2],
      ],
    },
    capacity: { brokers: { disk: { rate: "5GB/s" } } },
  });
  expect(secondsOf(result)).toBe(seconds);
});

test("a recovery that is killed starts over, and leaves the disk no work", () => {
  expect(secondsOf(run([down("kill"), { kill: "b2", at: "12s", for: "100ms" }]))).toBe(13);
});

test("a recovery is blamed on a shutdown only if the end of its fault cut that short", () => {
  const slow = { "slow-disk": "b2", at: "4s", for: "5s", by: "3s" };
  const rowOf = (...faults) => formatResync(run([slow, down("stop"), ...faults]).outcome.resync);
  expect(rowOf()).toMatch(/shutdown was cut short .*"for" or num.recovery.threads.per.data.dir/);
  expect(rowOf({ kill: "b2", at: "6s", for: "1s" })).toMatch(/to recover its logs \(lower/);
  const { resync } = run([slow, down("stop")], { capacity: {} }).outcome;
  expect(formatResync(resync)).toMatch(/; its shutdown was cut short/);
});

test("a recovery may outlast converge, and is inconclusive after ten minutes", () => {
  const at = (rate) => ({ converge: "20s", duration: "10s", capacity: { b2: { disk: { rate } } } });
  expect(run([down("kill")], at("1MB/s")).status).toBe("passed");
  const { verdict, why } = run([down("kill")], at("100KB/s"));
  expect([verdict, why]).toEqual(["unknown", expect.stringContaining("a converge above 10m")]);
});
