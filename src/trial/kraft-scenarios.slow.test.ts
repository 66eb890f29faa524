/**
 * Tests a KRaft cluster whose brokers stop and restart, including bugs that the swarm rarely
 * reaches.
 */
import { describe, expect, it } from "vitest";
import type { KafkaObservation } from "../model/kafka/observations.ts";
import type { MetadataCommitted } from "../model/kafka/quorum/observations.ts";
import { resolveScenario } from "../scenario/scenario.ts";
import { parseScenarioFile } from "../scenario/scenario-file.ts";
import { SECOND } from "../sim/index.ts";
import { runTrial } from "./trial.ts";

interface Told {
  /** Seconds. */
  readonly at: number;
  readonly fact: KafkaObservation;
}

function play(scenario: string, variant: string | null = null) {
  const cluster = scenario.includes("cluster:") ? "" : "cluster: { controllers: 3, brokers: 3 }\n";
  const text = `name: t\ndescription: A test.\n${cluster}${scenario}`;
  const reported: Told[] = [];
  const { violations } = runTrial({
    scenario: resolveScenario(parseScenarioFile(text, "t.yaml"), "1"),
    seed: "1",
    variant,
    onWorld: ({ world }) => {
      world.observers.onAny((fact, _node, at) => {
        reported.push({ at: at / SECOND, fact: fact as KafkaObservation });
      });
    },
  });
  return { reported, caught: [...new Set(violations.map(({ check }) => check))] };
}

/** Times at which a broker was fenced, registered or unfenced. */
function timesOf(
  reported: readonly Told[],
  kind: KafkaObservation["kind"],
  broker: number,
): number[] {
  return reported
    .filter(({ fact }) => fact.kind === kind && "broker" in fact && fact.broker === broker)
    .map(({ at }) => at);
}

/** Committed changes of the only partition of a topic: new leaders, or `isr`. */
function changesOf(reported: readonly Told[], topic: string): { at: number; change: string }[] {
  let id = "";
  return reported.flatMap(({ at, fact }) => {
    if (fact.kind !== "MetadataCommitted") return [];
    const records = (fact as MetadataCommitted).batches.flatMap((batch) => batch.records);
    return records.flatMap((record) => {
      if (record.type === "Topic" && record.name === topic) id = record.topicId;
      if (record.type !== "PartitionChange" || record.topicId !== id) return [];
      return [{ at, change: record.leader === undefined ? "isr" : `leader ${record.leader}` }];
    });
  });
}

describe("a KRaft broker", () => {
  it("cannot register after a kill until its previous session has ended [BRK-5]", () => {
    const { reported, caught } = play(`
duration: 20s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
faults: [{ kill: b1, at: 3s, for: 1800ms }]
`);
    const killed = reported.find(({ fact }) => (fact as { kind: string }).kind === "NodeKilled");
    const [fenced = 0] = timesOf(reported, "BrokerFenced", 1);
    const [, registered = 0] = timesOf(reported, "BrokerRegistered", 1);
    const silence = fenced - (killed?.at ?? 0);
    expect([silence > 6.5, silence < 9.1]).toEqual([true, true]);
    expect(registered).toBeGreaterThan(fenced);
    expect(caught).toEqual([]);
  });

  it("immediately gives up partitions that only it can lead when it shuts down gracefully [BRK-13]", () => {
    const { reported } = play(`
timeouts: fast
duration: 12s
topics:
  - { name: shared, replicas: [[1, 2, 3]] }
  - { name: own, replicas: [[1]] }
producers: [{ rate: 5 }]
faults: [{ stop: b1, at: 3s, for: 4s }]
`);
    const stops = reported.find(
      ({ fact }) => fact.kind === "BrokerFenced" && fact.reason === "shutdown",
    );
    const [shared] = changesOf(reported, "shared");
    const [own, back] = changesOf(reported, "own");
    expect([shared?.change, own?.change, back?.change]).toEqual([
      "leader 2",
      "leader -1",
      "leader 1",
    ]);
    expect(own?.at).toBeLessThan(stops?.at ?? 0);
  });

  it("keeps its leadership if it is the first to return after a full outage [BRK-11]", () => {
    const { reported } = play(`
timeouts: fast
duration: 20s
topics: [{ name: own, replicas: [[3]] }, { name: shared, replicas: [[1, 2, 3]] }]
producers: [{ rate: 5 }]
faults:
  - { kill: controller, at: 3s, for: 10s }
  - { kill: b1, at: 3s, for: 12s }
  - { kill: b2, at: 3s, for: 12s }
  - { kill: b3, at: 3s, for: 8s }
`);
    // No heartbeats arrived and no broker was fenced, so the partition keeps its leader epoch.
    expect(changesOf(reported, "own")).toEqual([]);
    const [first] = changesOf(reported, "shared");
    const [, registered = 0] = timesOf(reported, "BrokerRegistered", 3);
    expect(first?.at).toBeGreaterThan(registered - 0.1);
  });

  it("does not join an ISR based on its previous incarnation's fetches (KIP-903, KAFKA-14617)", () => {
    const story = `
timeouts: fast
duration: 12s
topics: [{ name: orders, replicas: [[1, 2, 3]], config: { min.insync.replicas: 1 } }]
producers: [{ rate: 10 }]
faults:
  - { kill: b2, at: 3s, for: 3s }
  - { delay-messages: controller, peers: b1, type: AlterPartition.request, at: 5900ms, for: 900ms, by: 4s }
  - { kill: b2, at: 6900ms, for: 100ms }
`;
    expect(play(story).caught).toEqual([]);
    expect(play(story, "isr-joins-in-any-life").caught).toContain("JoinsInPresentLife");
  });

  it("does not join an ISR through a proposal by the leader that it replaced [QCT-33]", () => {
    const { reported, caught } = play(`
timeouts: fast
duration: 12s
topics:
  - { name: orders, replicas: [[1, 2]], config: { min.insync.replicas: 1, unclean.leader.election.enable: true } }
producers: [{ rate: 10 }]
faults:
  - { kill: b2, at: 3s, for: 3s }
  - { drop-messages: controller, peers: b1, type: AlterPartition.request, at: 5900ms, for: 4s }
  - { kill: b2, at: 6900ms, for: 100ms }
  - { kill: b1, at: 6900ms, for: 5s }
`);
    const elected =
      changesOf(reported, "orders").find(({ change }) => change === "leader 2")?.at ?? 0;
    const proposals = reported.filter(
      ({ fact }) => fact.kind === "IsrProposed" && fact.broker === 1,
    );
    expect([proposals.some(({ at }) => at < elected), caught]).toEqual([true, []]);
  });

  it("is not fenced while it sends heartbeats, however busy the controller is (KAFKA-15019)", () => {
    const story = `
timeouts: fast
duration: 12s
cluster: { controllers: 1, brokers: 3 }
topics: [{ name: orders }]
producers: [{ rate: 5 }]
faults: [{ slow: controller, at: 2s, for: 8s, by: 60ms }]
`;
    expect(play(story).caught).toEqual([]);
    expect(play(story, "expired-heartbeats-do-not-count").caught).toEqual(["BrokersComeAndGo"]);
  });

  it("does not recreate a replica that may be on an offline disk (KAFKA-16234)", () => {
    const story = `
timeouts: fast
duration: 14s
cluster: { controllers: 3, brokers: 3, config: { log.dirs: "data1,data2" } }
topics: [{ name: orders, replicas: [[1], [1]] }]
producers: [{ rate: 20 }]
faults:
  - { io-error: b1, directory: data1, at: 3s, for: 6s }
  - { kill: b1, at: 4s, for: 500ms }
  - { fast-restart: b1, at: 12s }
`;
    expect(play(story).caught).toEqual([]);
    expect(play(story, "offline-replica-made-anew").caught).toContain("NoCommittedRecordLost");
  });
});

it("an operator continues after its CreateTopics request was forwarded twice [K-5]", () => {
  const { reported, caught } = play(`
timeouts: fast
duration: 12s
topics: [{ name: orders, replicationFactor: 3 }]
producers: [{ rate: 5 }]
admin:
  - { at: 3s, delete-topic: orders }
  - { at: 4s, create-topic: orders, partitions: 2, replicationFactor: 3 }
faults: [{ drop-messages: controller, type: CreateTopics.response, at: 3500ms, for: 2s }]
`);
  const ended = reported.flatMap(({ fact }) => {
    const { kind, error } = fact as unknown as { readonly kind: string; readonly error?: string };
    return kind === "AdminEnded" ? [error] : [];
  });
  expect([ended, caught]).toEqual([[null, "TOPIC_ALREADY_EXISTS"], []]);
});
