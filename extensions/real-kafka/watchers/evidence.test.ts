import { expect, test } from "vitest";
import {
  serverErrorLines,
  unexpectedErrorLines,
} from "../../../src/analysis/summary/format-real.ts";
import { World } from "../../../src/sim/index.ts";
import { Evidence } from "./evidence.ts";

const KAFKA = { release: "4.4.0", version: "4.4.0", jars: "", formatted: "", logging: [] };
const FRAME = "at kafka.cluster.Partition.a(Partition.scala:3)";

test("logged errors are grouped by cause, with unexpected exceptions first", () => {
  const evidence = new Evidence(new World({ seed: "1" }), KAFKA);
  const log = (node: string, ...lines: string[]) => {
    for (const line of lines) evidence.logged(node, line);
  };
  log("b1", "ERROR Fetcher Fetch failed", "java.io.IOException: disconnected", `\t${FRAME}`);
  log(
    "b1",
    "WARN Retrying",
    "ERROR Append 1 failed",
    "java.lang.NullPointerException",
    `\t${FRAME}`,
  );
  log("b2", "ERROR Append 2 failed", "java.lang.NullPointerException", `\t${FRAME}`);
  expect(evidence.collect().serverErrors).toMatchObject([
    { exception: "java.lang.NullPointerException", frames: [FRAME], count: 2, isUnexpected: true },
    { node: "b1", logger: "Fetcher", message: "Fetch failed", count: 1, isUnexpected: false },
  ]);
});

test("a warning is shown only if it has an unexpected exception", () => {
  const evidence = new Evidence(new World({ seed: "1" }), KAFKA);
  const exceptions = [
    "java.lang.NullPointerException",
    "java.io.IOException: Connection to 2 was disconnected",
    "org.apache.kafka.storage.internals.log.CorruptIndexException",
  ];
  for (const [i, exception] of exceptions.entries()) {
    const lines = ["WARN Partition Failed", exception, `\t${FRAME}`, "WARN Partition Retrying"];
    for (const line of lines) evidence.logged(`b${i}`, line);
  }
  const { serverErrors } = evidence.collect();
  expect(serverErrors.map((one) => serverErrorLines(one).slice(1, 3))).toEqual([
    ["WARN Partition Failed", "java.lang.NullPointerException"],
  ]);
  expect(unexpectedErrorLines(serverErrors)).toHaveLength(1);
});

test("a metadata fault is unexpected whatever its exception, and a campaign warns of it", () => {
  const evidence = new Evidence(new World({ seed: "1" }), KAFKA);
  const lines = [
    "ERROR Fetcher Fetch failed",
    "ERROR LoggingFaultHandler Encountered metadata publishing fault: Error applying topics delta",
    "org.apache.kafka.common.errors.InconsistentTopicIdException: another ID",
    `\t${FRAME}`,
  ];
  for (const line of lines) evidence.logged("b1", line);
  expect(unexpectedErrorLines(evidence.collect().serverErrors)).toEqual([
    expect.stringMatching(/^Kafka logged [\w.]+InconsistentTopicIdException at\skafka.cluster/),
  ]);
});
