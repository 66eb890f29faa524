/** Tests what clients of Kafka 4 meet on a served cluster: its group protocols and stopped brokers. */
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import type { OffsetCommitAnswered } from "../../../src/model/kafka/coordinator/observations.ts";
import { ErrorCode } from "../../../src/protocol/errors.ts";
import { writeBatches } from "../../../src/protocol/record-batch.ts";
import { newBatch } from "../../../src/protocol/records.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { DEVELOPMENT } from "./development.ts";
import { readFaultText } from "./fault-text.ts";
import { ServedCluster } from "./served-cluster.ts";
import { CONSUMER_PROTOCOL_MEMBERS, linesOf } from "./testing/outside-client.ts";
import { ask } from "./testing/version-client.ts";

const RECORDS = 12;
const WAIT = { timeout: 60_000, interval: 100 };
const hints: string[] = [];
let cluster: ServedCluster;

beforeAll(async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "1", [
    { key: "kafka", value: "4.4" },
    { key: "broker.session.timeout.ms", value: "1500" },
    { key: "broker.heartbeat.interval.ms", value: "300" },
    { key: "offsets.topic.num.partitions", value: "1" },
  ]);
  const hint = (text: string) => hints.push(text);
  cluster = await ServedCluster.start({ scenario, seed: "1", host: "127.0.0.1", port: 0, hint });
});

afterAll(() => cluster.close());

const server = (broker: number) => cluster.bootstrapServers.split(",")[broker - 1] as string;
const allAreUp = () =>
  vi.waitFor(() => Promise.all([1, 2, 3].map((id) => ask(server(id), "ApiVersions", 3, {}))), WAIT);

async function fill(topic: string): Promise<void> {
  const topics = [{ name: topic, numPartitions: 1, replicationFactor: 3 }];
  await ask(server(1), "CreateTopics", 7, { topics });
  const records = Array.from({ length: RECORDS }, (_, i) => {
    return { timestamp: Date.now(), key: null, value: `${i}`, headers: [] };
  });
  const partitionData = [{ index: 0, records: writeBatches([newBatch({ records })]) }];
  await vi.waitFor(async () => {
    const leader = Number(cluster.trial.roles.leader(topic, 0)?.name.slice(1));
    const request = { acks: -1, timeoutMs: 30_000, topicData: [{ name: topic, partitionData }] };
    const { responses } = await ask(server(leader), "Produce", 12, request);
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NONE);
  }, WAIT);
}

test.for(Object.entries(CONSUMER_PROTOCOL_MEMBERS))(
  "%s consumes with group.protocol=consumer while the coordinator is killed",
  { timeout: 300_000 },
  async ([name, find], { skip, signal }) => {
    const command = await find();
    if (typeof command === "string") return skip(command);
    const topic = name.replaceAll(/\W+/g, "-");
    await allAreUp();
    await fill(topic);
    const { observers } = cluster.trial.world;
    const committedBy = new Set<number>();
    let last = -1;
    observers.on<OffsetCommitAnswered>("OffsetCommitAnswered", (o) => {
      if (o.group !== topic || o.errorCode !== ErrorCode.NONE) return;
      expect(o.groupProtocol).toBe("consumer");
      committedBy.add(o.broker);
      last = o.offset;
    });
    const args = [cluster.bootstrapServers, topic, `${RECORDS}`];
    const lines = await linesOf(command, args, signal, (line) => {
      if (line === "read 1") cluster.inject(readFaultText(`kill coordinator(${topic})`, "4s"));
    });
    // The member keeps its partition, so it is assigned once and nothing is read twice.
    const reads = Array.from({ length: RECORDS }, (_, i) => `read ${i}`);
    expect(lines.filter((line) => line !== "assigned 0")).toEqual(["assigned 1", ...reads]);
    expect([committedBy.size, last]).toEqual([2, RECORDS]);
  },
);

test("rejects share groups and streams groups, with one hint for each", async () => {
  await allAreUp();
  for (const api of [
    "ShareGroupHeartbeat",
    "StreamsGroupHeartbeat",
    "ShareGroupHeartbeat",
  ] as const) {
    expect((await ask(server(1), api, 1, {})).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION);
  }
  expect(hints).toEqual([
    expect.stringMatching(/share group .* --real/),
    expect.stringMatching(/group.protocol=streams .* --real/),
  ]);
});

test("a reassignment can forbid a change of the replication factor", async () => {
  await allAreUp();
  await fill("fixed");
  const outcome = async (replicas: number[]) => {
    const topics = [{ name: "fixed", partitions: [{ partitionIndex: 0, replicas }] }];
    const request = { topics, allowReplicationFactorChange: false };
    const { responses } = await ask(server(1), "AlterPartitionReassignments", 1, request);
    return responses[0]?.partitions[0]?.errorCode;
  };
  expect(await outcome([1, 2])).toBe(ErrorCode.INVALID_REPLICATION_FACTOR);
  expect(await outcome([3, 2, 1])).toBe(ErrorCode.NONE);
});

test("a killed broker refuses connections until it has restarted", async () => {
  await allAreUp();
  cluster.inject(readFaultText("kill b2", "2s"));
  await vi.waitFor(
    () =>
      expect(ask(server(2), "ApiVersions", 3, {})).rejects.toMatchObject({ code: "ECONNREFUSED" }),
    WAIT,
  );
  await allAreUp();
  expect((await cluster.finish()).verdict).toBe("held");
});
