/** Runs patches of one class on warm JVMs of real Kafka. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { installation } from "../../runtime/jvm/index.ts";
import { missing } from "../../runtime/jvm/testing/missing.ts";
import { classPathOf, fetchKafka } from "../install/kafka-jars.ts";
import { missingTools } from "../install/required-tools.ts";

const FIXTURES = join(import.meta.dirname, "../../../lab/compatibility");
/** It was recorded with the patch `reads-log-end`. */
const RECORDED = JSON.parse(readFileSync(join(FIXTURES, "c79291e0/patched.json"), "utf8"));

const sourceOf = (forConsumers: string) => `package org.apache.kafka.server.storage.log;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.requests.FetchRequest;
public enum FetchIsolation {
  LOG_END, HIGH_WATERMARK, TXN_COMMITTED;
  public static FetchIsolation of(FetchRequest request) {
    return of(request.replicaId(), request.isolationLevel());
  }
  public static FetchIsolation of(int replicaId, IsolationLevel level) {
    if (!FetchRequest.isConsumer(replicaId)) return LOG_END;
    if (level == IsolationLevel.READ_COMMITTED) return TXN_COMMITTED;
    return ${forConsumers};
  }
}`;

const folder = new TestFolder();
afterAll(() => folder.remove());
const replay = async (...words: string[]) =>
  JSON.parse((await folder.trial("replay", ...words, "--json")).out);

test("a failure of the model cannot be patched", async () => {
  const { code, err } = await folder.trial(
    "replay",
    join(FIXTURES, "files/lost.json"),
    "--patch",
    ".",
  );
  expect([code, err]).toEqual([64, expect.stringContaining("that ran with --real")]);
});

const hasImages = missing === "" && missingTools().length === 0 && process.arch === "x64";

describe.skipIf(!hasImages)("a replay on real Kafka", { timeout: 900_000 }, () => {
  beforeAll(async () => {
    const jars = classPathOf(await fetchKafka(RECORDED.real, () => {}));
    const javac = join(installation().java.home, "bin/javac");
    for (const [name, code] of Object.entries({
      neutral: "values()[1]",
      "reads-log-end": "LOG_END",
    })) {
      folder.write("FetchIsolation.java", sourceOf(code));
      execFileSync(javac, ["-proc:none", "-cp", jars, "-d", name, "FetchIsolation.java"], {
        cwd: folder.path,
      });
    }
    folder.write("unpatched.json", JSON.stringify({ ...RECORDED, patch: undefined }));
    folder.write(
      "patched.json",
      JSON.stringify({ ...RECORDED, patch: join(folder.path, "reads-log-end") }),
    );
  }, 600_000);

  test("keeps its events under a patch that runs and changes nothing", async () => {
    const result = await replay("unpatched.json", "--patch", "neutral");
    expect(result).toMatchObject({
      changeCoverage: { executed: "all" },
      firstDifference: { kind: "none" },
      otherTrial: null,
    });
    expect(result.fingerprint).toBe(result.unpatched.fingerprint);
  });

  test("shows the first read above the high watermark", async () => {
    expect(await replay("unpatched.json", "--patch", "reads-log-end")).toMatchObject({
      status: "violated",
      unpatched: { status: "passed" },
      firstDifference: {
        kind: "added",
        name: "FetchServed",
        patched: { value: { highWatermark: 0 } },
      },
    });
  });

  test("repeats a patched failure of an earlier release", async () => {
    const { violations, otherTrial } = await replay("patched.json", "--run-code");
    const [{ check }] = RECORDED.violations;
    expect(violations[0]).toMatchObject({ check });
    expect(otherTrial).toBeNull();
  });
});
