/** Runs one case through each way in. The working directory must be the root of the repository. */
import { resolve } from "node:path";
import fc from "fast-check";
import {
  type ClusterShape,
  SimulatedCluster,
  trialProperty,
} from "../../../../entries/fast-check.ts";
import { parseSource, recordedTrial } from "../../../../entries/testing/scenarios.ts";
import { runTrial } from "../../../../entries/trials.ts";
import { STARTS_IN } from "../../../../extensions/services/node/application.ts";
import {
  failureFile,
  formatFailureFile,
  parseFailureFile,
} from "../../../../src/analysis/replay/failure-file.ts";
import type { RecordCounts } from "../../../../src/api/fast-check/cluster-records.ts";
import type { WrittenFault } from "../../../../src/faults/written.ts";
import { encodeUtf8 } from "../../../../src/model/clients/serializers.ts";
import { type ResolvedScenario, resolveScenario } from "../../../../src/scenario/scenario.ts";
import { MILLISECOND } from "../../../../src/sim/index.ts";
import type { TrialResult } from "../../../../src/trial/result.ts";
import type { Case, CaseFault } from "./cases.ts";
import { VirtualClient } from "./virtual-client.ts";

/** Resolves a scenario with short timeouts and these fields. */
export function scenarioWith(fields: object): ResolvedScenario {
  const text = JSON.stringify({
    name: "ways-in",
    description: "A case.",
    timeouts: "fast",
    ...fields,
  });
  const file = resolve("lab/services/ways-in/testing/case.yaml");
  return resolveScenario(parseSource({ argument: "case", file, text }), "1");
}

function clusterOf({ mode, replicationFactor }: Case): ClusterShape {
  return {
    kafka: mode === "kraft" ? "4.4" : "3.9",
    mode,
    brokers: 3,
    quorum: 3,
    partitions: 1,
    replicationFactor,
  };
}

function settingsOf({ acks }: Case) {
  return {
    acks: acks === 1 ? "1" : "all",
    "enable.idempotence": false,
    "max.in.flight.requests.per.connection": 1,
  } as const;
}

function sendsOf({ sends }: Case): { at: string; to: string }[] {
  return sends.map((at) => ({ at: `${at}ms`, to: "orders-0" }));
}

function written({ kind, target, peers, at, lasts }: CaseFault): WrittenFault {
  const details = { ...(peers && { peers }), ...(kind === "power-off" && { unsynced: "lost" }) };
  return { [kind]: target, at: `${at}ms`, for: `${lasts}ms`, ...details } as WrittenFault;
}

function scenarioOf(testCase: Case, clients: object): ResolvedScenario {
  const { kafka, mode, replicationFactor } = clusterOf(testCase);
  const topics = [{ name: "orders", partitions: 1, replicationFactor }];
  const faults = testCase.faults.map(written);
  return scenarioWith({
    kafka,
    mode,
    topics,
    faults,
    duration: `${testCase.duration}ms`,
    ...clients,
  });
}

function run(testCase: Case, clients: object): TrialResult {
  return runTrial({ scenario: scenarioOf(testCase, clients), seed: `${testCase.seed}` });
}

function throughProperty(testCase: Case): TrialResult {
  const results: TrialResult[] = [];
  const parts = {
    cluster: clusterOf(testCase),
    settings: settingsOf(testCase),
    workload: { duration: `${testCase.duration}ms`, producers: [{ sends: sendsOf(testCase) }] },
    faults: testCase.faults.map(written),
    seed: testCase.seed,
  };
  const { failed, errorInstance } = fc.check(
    trialProperty(parts, (result) => void results.push(result), { allowNoFaults: true }),
    { numRuns: 1, seed: 1 },
  );
  // A property is inconclusive if its load ends during a fault, but its trial has the counts.
  const isCut = testCase.faults.some(({ at, lasts }) => at + lasts > testCase.duration);
  if (failed && !(isCut && /the load ended during/.test(String(errorInstance))))
    throw errorInstance;
  return results[0] as TrialResult;
}

function throughCommands(testCase: Case): RecordCounts {
  const { sends, faults, seed, duration } = testCase;
  const cluster = new SimulatedCluster({
    ...clusterOf(testCase),
    settings: settingsOf(testCase),
    seed,
  });
  const inject = ({ kind, target, peers }: CaseFault): boolean =>
    kind === "partition"
      ? cluster.partition(target, peers)
      : cluster[kind === "power-off" ? "powerOff" : kind](target);
  const steps = [
    ...sends.map((at, i) => ({ at, call: () => cluster.produce(`${i}`) })),
    ...faults.map((fault) => ({ at: fault.at, call: () => inject(fault) })),
    ...faults.map(({ at, lasts }) => ({
      at: Math.min(at + lasts, duration),
      call: () => cluster.heal(),
    })),
  ];
  let now = 0;
  for (const { at, call } of steps.sort((a, b) => a.at - b.at)) {
    cluster.advance(`${at - now}ms`);
    now = at;
    call();
  }
  cluster.finish();
  return cluster.outcome;
}

function throughServedCluster(testCase: Case): TrialResult {
  const { sends, values, acks, seed, duration } = testCase;
  const client = new VirtualClient(scenarioOf(testCase, {}), `${seed}`);
  for (const [i, value] of values.entries()) {
    client.wait((sends[i] as number) - client.now);
    client.retry(() => client.produce([value && encodeUtf8(value)], { acks }));
  }
  client.wait(duration - client.now);
  return client.stop();
}

export function replayed(result: TrialResult): TrialResult {
  const text = formatFailureFile(failureFile(result, { version: "0", build: "test" }));
  return runTrial(recordedTrial(parseFailureFile(text, "served.json")));
}

/** Returns a line for each count or status that is wrong. */
export function differencesOf(testCase: Case): string[] {
  const { expected, sends, values, acks } = testCase;
  const producers = [{ sends: sendsOf(testCase), config: settingsOf(testCase) }];
  const env = {
    CASE: JSON.stringify({ sends: sends.map((at) => at - STARTS_IN / MILLISECOND), values, acks }),
  };
  const served = throughServedCluster(testCase);
  const results = {
    scenario: run(testCase, { producers }),
    property: throughProperty(testCase),
    application: run(testCase, { apps: [{ module: "./sender.cjs", env }] }),
    "client driver": run(testCase, {
      producers,
      clients: resolve("examples/clients/kafkajs-driver.cjs"),
    }),
    "served cluster": served,
    replay: replayed(served),
  };
  const wrongCounts = (way: string, counts: RecordCounts): string[] =>
    (Object.keys(expected) as (keyof RecordCounts)[])
      .filter((name) => counts[name] !== expected[name])
      .map((name) => `${way}: ${name} is ${counts[name]}, not ${expected[name]}`);
  const isDamaged = expected.lost + expected.duplicated > 0;
  return [
    // `produce` waits for its response, so no command can come in between and cause a duplicate.
    ...(expected.duplicated > 0 ? [] : wrongCounts("commands", throughCommands(testCase))),
    ...Object.entries(results).flatMap(([way, { outcome, verdict, status, why, violations }]) => {
      const isRight = verdict === "held" && !(isDamaged && status === "passed");
      const wrongStatus = `${way}: ${status} ${why ?? violations[0]?.observed ?? ""}`;
      return [...wrongCounts(way, outcome), ...(isRight ? [] : [wrongStatus])];
    }),
  ];
}
