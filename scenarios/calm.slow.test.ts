/**
 * Without its faults and operator actions, no shipped scenario may disturb its own cluster or damage records.
 * Timeouts that do not fit together would cause failovers that look like the work of a fault, or like a bug.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { brokerConfig } from "../src/model/kafka/config.ts";
import { TIMEOUTS } from "../src/scenario/cluster/timeouts.ts";
import { resolveScenario } from "../src/scenario/scenario.ts";
import { parseScenarioFile } from "../src/scenario/scenario-file.ts";
import { runTrial } from "../src/trial/trial.ts";
import { subset } from "../src/util/testing/samples.ts";

const SIGNS = [
  "ControllerResigned",
  "HeartbeatExpired",
  "BrokerSessionExpired",
  "ZkSessionExpiring",
  "PollIntervalExceeded",
];

const DAMAGE = ["lost", "duplicated", "outOfOrder", "skipped"];

/** Kafka's leader holds an idle fetch of the metadata log this long. The model's holds it for less. */
const FETCH_WAIT_MS = 500;

function resolved(name, seed, overrides = []) {
  const text = readFileSync(join(import.meta.dirname, name), "utf8");
  const file = parseScenarioFile(text, name);
  // Under a light load, a consumer's first reset may have nothing to skip.
  const load = text.includes("auto.offset.reset: latest") ? "1" : "0.1";
  return resolveScenario(file, seed, [{ key: "load", value: load }, ...overrides]).scenario;
}

function disturbances(scenario) {
  const { nemesis, maintenance, ...rest } = scenario;
  const seen = [];
  const onWorld = ({ world: { observers } }) => {
    observers.on(
      "MemberRemoved",
      ({ reason }) => reason === "session expired" && seen.push(reason),
    );
    for (const kind of SIGNS) observers.on(kind, () => seen.push(kind));
  };
  const calm = { ...rest, faults: [], admin: [], duration: "10s" };
  const { outcome } = runTrial({ scenario: { scenario: calm, drawn: [] }, seed: "1", onWorld });
  return [...seen, ...DAMAGE.filter((kind) => outcome[kind] !== 0)];
}

const names = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".yaml"));

it.each(subset(names, (_, i) => i % 4 === 0))("%s is calm without its faults", (name) => {
  expect(disturbances(resolved(name, "1"))).toEqual([]);
});

const withBrokers = names.filter((name) => resolved(name, "1").cluster.brokers > 0);

it.each(withBrokers)("%s keeps an idle quorum of real Kafka together", (name) => {
  for (const seed of ["1", "2", "3"]) {
    const { cluster, timeouts } = resolved(name, seed, [{ key: "kafka", value: "4.4" }]);
    const config = brokerConfig({ ...TIMEOUTS[timeouts].broker, ...cluster.config });
    const silence = Math.min(config["metadata.max.idle.interval.ms"] || Infinity, FETCH_WAIT_MS);
    expect(silence).toBeLessThan(config["controller.quorum.fetch.timeout.ms"]);
  }
});
