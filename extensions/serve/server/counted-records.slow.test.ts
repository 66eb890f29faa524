/** `startCluster` and `trial serve` count the records of a real client. lab/services/ways-in has the generated cases. */

import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { CompressionTypes, Kafka, logLevel } from "kafkajs";
import { expect, onTestFinished, test } from "vitest";
import { startCluster } from "../../../entries/testing.ts";
import { harmedBy } from "../../../src/trial/judge/losses.ts";

const BIN = resolve(import.meta.dirname, "../../../bin/trial.js");
const WIPE = { "wipe-disk": "leader(single-0)" };
const COUNTS = { acknowledged: 8, lost: 4, duplicated: 0, outOfOrder: 0 };

/** Writes four compressed records to a topic with one replica, and four to a topic with three. */
async function write(servers: string): Promise<void> {
  const kafka = new Kafka({ brokers: servers.split(","), logLevel: logLevel.NOTHING });
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  const topics = [
    { topic: "single", replicationFactor: 1 },
    { topic: "triple", replicationFactor: 3 },
  ];
  const messages = ["a", "a", null, Buffer.from([0xff, 0])].map((value) => ({ value }));
  await Promise.all([admin.connect(), producer.connect()]);
  await admin.createTopics({ topics, waitForLeaders: false });
  for (const { topic } of topics)
    await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
  await Promise.all([admin.disconnect(), producer.disconnect()]);
}

test("startCluster counts the records on a wiped disk as lost", async () => {
  const cluster = await startCluster();
  await write(cluster.bootstrapServers);
  cluster.fault(WIPE);
  await sleep(50);
  const result = await cluster.stop();
  expect(result).toMatchObject({ status: "expected", outcome: COUNTS });
  expect(harmedBy(result, "lost")).toMatchObject([
    { partition: "single-0", records: 4, cause: { status: "expected" } },
  ]);
});

test("trial serve reports them in its first line, and so does its replay", async () => {
  const cwd = mkdtempSync(join(tmpdir(), "trial-counted-"));
  const child = spawn(
    process.execPath,
    [BIN, ..."serve --port 0 --control-port 0 --seed 1".split(" ")],
    { cwd, env: { ...process.env, NO_COLOR: "1" } },
  );
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(cwd, { recursive: true, force: true });
  });
  let out = "";
  child.stdout.setEncoding("utf8").on("data", (text) => (out += text));
  const printed = (pattern: RegExp): string => pattern.exec(out)?.[1] as string;
  await expect.poll(() => out, { timeout: 60_000 }).toContain("try a fault");
  await write(printed(/bootstrap +(\S+)/));
  await fetch(`${printed(/control +(http\S+)/)}/faults`, {
    method: "POST",
    body: JSON.stringify(WIPE),
  });
  await sleep(50);
  child.kill("SIGINT");
  await once(child, "close");
  expect(out).toMatch(/EXPECTED +4 of 8 acknowledged records were lost/);

  const json = execFileSync(
    process.execPath,
    [BIN, "replay", printed(/trial replay (\S+)/), "--json"],
    { cwd, encoding: "utf8", stdio: "pipe" },
  );
  expect(JSON.parse(json)).toMatchObject({ outcome: COUNTS, replay: { sameFingerprint: true } });
});
