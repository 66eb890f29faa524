/**
 * Tests unmodified third-party clients: each produces while the leader is killed, then consumes
 * everything in a group. Also checks the versions listed in docs/reference/your-clients.md.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { parseSource } from "../../../entries/testing/scenarios.ts";
import { resolveScenario } from "../../../src/scenario/scenario.ts";
import { DEVELOPMENT } from "./development.ts";
import { readFaultText } from "./fault-text.ts";
import { ServedCluster } from "./served-cluster.ts";
import { CLIENTS, linesOf } from "./testing/outside-client.ts";

const RECORDS = 12;
const DOCUMENT = readFileSync(
  join(import.meta.dirname, "../../../docs/reference/your-clients.md"),
  "utf8",
);

let cluster: ServedCluster;

beforeAll(async () => {
  const scenario = resolveScenario(parseSource(DEVELOPMENT), "1", [
    { key: "mode", value: "kraft" },
    { key: "broker.session.timeout.ms", value: "1500" },
    { key: "broker.heartbeat.interval.ms", value: "300" },
  ]);
  cluster = await ServedCluster.start({ scenario, seed: "1", host: "127.0.0.1", port: 0 });
});

afterAll(() => cluster.close());

test.for(Object.entries(CLIENTS))(
  "%s produces through a leader failure and consumes in a group",
  { timeout: 300_000 },
  async ([name, find], { skip, signal }) => {
    const command = await find();
    if (typeof command === "string") return skip(command);
    const topic = name.replaceAll(/\W+/g, "-").toLowerCase().replace(/^-/, "");
    const lines = await linesOf(
      command,
      [cluster.bootstrapServers, topic, `${RECORDS}`],
      signal,
      (line) => {
        if (line === "sent 3") cluster.inject(readFaultText(`kill leader(${topic}-0)`, "4s"));
      },
    );
    const of = (word: string) =>
      lines
        .filter((line) => line.startsWith(`${word} `))
        .map((line) => line.slice(word.length + 1));
    const numbers = Array.from({ length: RECORDS }, (_, i) => `${i}`);
    expect(of("sent")).toEqual(numbers);
    expect(of("read")).toEqual(numbers);
    const transacts = ["confluent-kafka", "Kafka's Java clients"].includes(name);
    expect(of("committed")).toEqual(transacts ? ["kept", "last"] : []);
    expect(DOCUMENT).toContain(`| ${name} | ${of("version")[0]} |`);
  },
);
