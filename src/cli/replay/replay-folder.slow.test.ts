import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test("a folder passes only if every failure file in it was replayed and passed", async () => {
  const faults = [{ "wipe-disk": "b1", at: "1s", for: "100ms" }];
  const [cluster, topics] = [
    { brokers: 1, zookeeper: 1 },
    [{ name: "orders", partitions: 1, replicationFactor: 1 }],
  ];
  const scenario = {
    name: "wiped",
    description: "A loss.",
    timeouts: "fast",
    duration: "2s",
    cluster,
    topics,
    faults,
  };
  folder.write("wiped.yaml", JSON.stringify({ ...scenario, producers: [{ rate: 3 }] }));
  const record = (...flags) => folder.trial("run", "wiped.yaml", "--seed", "1", "--out", ...flags);
  const replay = async () => {
    const { code, out, err } = await folder.trial("replay", "suite");
    return [code, (out || err).split("\n")[0]];
  };
  for (const name of ["suite", "shared"]) mkdirSync(join(folder.path, name));
  symlinkSync("../shared", join(folder.path, "suite/deep"));
  symlinkSync(".", join(folder.path, "suite/loop"));
  folder.write("suite/package.json", "\uFEFF{}");
  folder.write("suite/._allowed.json", "\0\x05");
  expect(await replay()).toEqual([64, expect.stringContaining("found none")]);
  await record("suite/allowed.json");
  expect(await replay()).toEqual([0, "PASSED  1 failure file: 1 passed"]);
  folder.write("suite/cut.json", '{"form');
  expect(await replay()).toEqual([64, "UNUSABLE  2 failure files: 1 unusable, 1 passed"]);
  await record("suite/deep/LOSS.JSON", "--fail-on", "loss");
  expect(await replay()).toEqual([1, "FAILED  3 failure files: 1 failed, 1 unusable, 1 passed"]);
});
