/**
 * Runs `disk-hang`, `slow-recovery` and `new-address` on the model and on real Kafka, and exits with 1 if the
 * outcomes differ.
 *
 *     npm run bench -- broker-faults [--kafka 3.9] [CASE...]
 *
 * Two outcomes agree if they have the same status, losses and leaders, and their times without writes differ by at
 * most one request timeout. If a backend has a longer outage than that, both must blame the same kinds of fault.
 */

import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { realKafkaFor } from "../../../extensions/real-kafka/properties.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { parseScenarioFile } from "../../../src/scenario/scenario-file.ts";
import { REQUEST } from "../../../src/scenario/situations/pattern.ts";
import { formatTime } from "../../../src/sim/index.ts";
import { causesOf } from "../../../src/trial/outcome/outages/outages.ts";
import { Trial } from "../../../src/trial/trial.ts";

const shipped = (name: string): string => readFileSync(`scenarios/${name}.yaml`, "utf8");
/** The backends place a coordinator differently, so there is a group only if a fault is aimed at it. */
const withFaults = (faults: string, config = ""): string => `name: broker-faults
description: One case of the comparison.
timeouts: fast
duration: 16s
converge: 30s
cluster: { config: { offsets.topic.num.partitions: 1, ${config} } }
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 2 } }]
producers: [{ rate: 5 }]
consumers: [{ ${faults.includes("billing") ? "group: billing" : ""} }]
faults: [${faults}]`;
const moved = (fields: string): string =>
  withFaults(
    `{ new-address: b1, at: 1s, for: 12s, down: 2s, ${fields} }`,
    "leader.imbalance.check.interval.seconds: 1",
  );

const CASES: { readonly [name: string]: string } = {
  "hung-volume": shipped("hung-volume"),
  "recovery-restart-loop": shipped("recovery-restart-loop"),
  "stale-address": shipped("stale-address"),
  "hung-leader": withFaults("{ disk-hang: b1, at: 2s, for: 10s }"),
  "hung-follower": withFaults(
    '{ disk-hang: "any(except(followers(orders-0), controller))", at: 2s, for: 10s }',
  ),
  "hung-coordinator": withFaults("{ disk-hang: coordinator(billing), at: 2s, for: 10s }"),
  "hung-shutdown": withFaults("{ disk-hang: b1, at: 2s, for: 10s }, { stop: b1, at: 4s, for: 6s }"),
  "next-restart": withFaults(
    "{ slow-recovery: b1, at: 2s, by: 9s }, { stop: b2, at: 6s, for: 9s }",
  ),
  "stop-in-recovery": withFaults(
    "{ slow-recovery: b1, at: 2s, by: 5s }, { stop: b1, at: 5s, for: 2s }",
  ),
  "silent-address": moved("old: silent"),
  "reused-address": moved("old: reused"),
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { kafka: { type: "string", default: "4.4" } },
});

function run(name: string, isReal: boolean): { facts: string; noWrites: number; blamed: string } {
  const text = CASES[name];
  if (text === undefined) throw new Error(`expected one of ${Object.keys(CASES).join(", ")}`);
  const quorum = values.kafka.startsWith("3") ? "zookeeper" : "controllers";
  const scenario = resolveScenario(parseScenarioFile(text, name), "1", [
    { key: "kafka", value: values.kafka },
    { key: `cluster.${quorum}`, value: "1" },
  ]);
  const trial = new Trial({ scenario, seed: "1", ...(isReal && realKafkaFor(values.kafka)) });
  const leaders: number[] = [];
  const states: string[] = [];
  trial.view.onState(({ name: partition, state }, _before, { at }) => {
    if (partition !== "orders-0" || state === null) return;
    if (leaders.at(-1) !== state.leader) leaders.push(state.leader);
    states.push(`${formatTime(at)} ${state.leader} [${state.isr}]`);
  });
  const { status, outcome, violations, why, outside } = trial.run();
  const causes = outcome.outages.flatMap(causesOf);
  const kinds = causes.flatMap(({ root }) => root?.faults ?? []).map(({ kind }) => kind);
  const facts = `${status}, ${outcome.lost} lost, leaders ${leaders}`;
  const noWrites = outcome.downtime?.writes ?? 0;
  console.log(
    `  ${isReal ? "real " : "model"} ${facts}, no writes for ${formatTime(noWrites)}, ${outcome.reprocessed} reprocessed`,
  );
  const reasons = new Set([
    ...causes.map(({ reason }) => reason),
    ...outside.map(({ because }) => because),
  ]);
  for (const line of [states.join("; "), ...reasons, violations[0]?.observed ?? why])
    if (line) console.log(`        ${line}`);
  return { facts, noWrites, blamed: [...new Set(kinds)].sort().join() };
}

for (const name of positionals.length > 0 ? positionals : Object.keys(CASES)) {
  console.log(name);
  const [model, real] = [run(name, false), run(name, true)];
  const agrees =
    model.facts === real.facts &&
    Math.abs(model.noWrites - real.noWrites) <= REQUEST &&
    (model.blamed === real.blamed || Math.max(model.noWrites, real.noWrites) <= REQUEST);
  console.log(agrees ? "  same" : "  DIFFERENT");
  if (!agrees) process.exitCode = 1;
}
