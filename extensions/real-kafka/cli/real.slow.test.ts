/** Tests the parts of `--real` that need no JVM: invalid options and failure files. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { parseFailureFile } from "../../../src/analysis/replay/failure-file.ts";
import { recordAsOwn } from "../../../src/campaign/code/trust-record.ts";
import { Store } from "../../../src/campaign/files/store.ts";
import { knownFailures } from "../../../src/campaign/planning/known-failures.ts";
import { realKafkaOf } from "../../../src/cluster/backend.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const REFUSED: readonly (readonly [line: string, message: string])[] = [
  [
    "run healthy --real ./nowhere",
    "--real ./nowhere: no such folder. Omit the folder to run a Kafka release",
  ],
  [
    "run healthy --real ./empty",
    `${join(folder.path, "empty")}: expected a folder with Kafka's jars`,
  ],
  [
    "run healthy --real --kafka 2.7",
    "--kafka 2.7: the releases supported on real Kafka are 2.8 to 4.4",
  ],
  ["run healthy --real --mode zookeeper --kafka 4.4", "--mode"],
  [
    "run healthy --real --variant no-truncation",
    "--variant no-truncation: changes the model, so it cannot run on real Kafka",
  ],
  ["run healthy --cold", "--cold: needs --real, because the model has no JVMs"],
  ["run healthy --patch ./empty", "--patch: needs --real"],
  ["campaign healthy --real --first-difference", "--first-difference: needs --real and --patch"],
  ["replay failure.json --confirm --patch ./empty", "--patch: does not apply to --confirm"],
  ["run healthy --jvm-option -verbose:gc", "--jvm-option: needs --real"],
  [
    "run healthy --real --jvm-option -version",
    "--jvm-option -version: expected an option for the JVM",
  ],
  ["run healthy --real --base nowhere", "--base nowhere: expected a release such as 4.4.0"],
  ["campaign --resume --assertions", "--assertions: cannot be changed when resuming a campaign"],
  ["campaign healthy --confirm --patch ./empty", "--patch: needs --real, and cannot be combined"],
  [
    "campaign healthy --seeds 1..2 --real --patch ./empty --queue redis://127.0.0.1:1",
    "--patch: workers of a --queue only run unchanged releases",
  ],
  ["campaign healthy --seeds 1..2 --cold", "--cold: needs --real"],
  ["campaign --resume --cold", "--cold: cannot be changed when resuming a campaign"],
  [
    "shrink healthy --seed 1 --real --variant no-truncation",
    "--variant no-truncation: changes the model, so it cannot run on real Kafka",
  ],
  ["run healthy --logs there", "--logs there: needs --real, because the model writes no files"],
  [
    "campaign healthy --seeds 1..2 --real --confirm",
    "--confirm: reruns the model's losses on real Kafka",
  ],
  [
    "campaign healthy --seeds 1..2 --real --with acks=1,all",
    "--with: a comparison of settings runs on the model only, without --real",
  ],
  [
    "campaign healthy --seeds 1..2 --real ./empty --queue redis://127.0.0.1:1",
    "--queue: workers download a Kafka release and cannot use ",
  ],
  ["explain healthy --at 1s --seed 1 --real ./nowhere", "--real ./nowhere: no such folder"],
  ["view healthy --seed 1 --real ./nowhere", "--real ./nowhere: no such folder"],
];

describe("invalid options", () => {
  beforeAll(() => mkdirSync(join(folder.path, "empty")));

  test.each(REFUSED)("trial %s", async (line, message) => {
    const { code, out, err } = await folder.trial(...line.split(" "));
    const expected = `error: ${message}`;
    expect(err.slice(0, expected.length)).toBe(expected);
    expect({ code, out }).toEqual({ code: 64, out: "" });
  });
});

describe("a failure file from real Kafka", () => {
  let text: string;
  beforeAll(async () => {
    const short = ["--seed", "7", "--set", "duration=2s"];
    await folder.trial("run", "healthy", ...short, "--out", "model.json");
    const model = JSON.parse(readFileSync(join(folder.path, "model.json"), "utf8"));
    text = JSON.stringify({ ...model, real: "/nowhere/libs" });
    folder.write("real.json", text);
    recordAsOwn(text);
  });

  test.each([
    "replay real.json",
    "explain real.json --at 1s",
    "view real.json",
    "shrink real.json",
    "odds real.json --check KafkaStaysUp",
  ])("trial %s never falls back to the model", async (line) => {
    const { code, err } = await folder.trial(...line.split(" "));
    expect(err).toContain("error: /nowhere/libs: expected a folder with Kafka's jars");
    expect(code).toBe(64);
  });

  test("ran on cold JVMs unless it says otherwise", () => {
    const startOf = (json: string) => realKafkaOf(parseFailureFile(json, "real.json"))?.jvmStart;
    expect(startOf(text)).toBe("cold");
    expect(startOf(JSON.stringify({ ...JSON.parse(text), jvmStart: "warm" }))).toBe("warm");
  });

  test("keeps the changes to Kafka", () => {
    const changes = { patch: "/classes", base: "4.0.0", assertions: true, jvmOptions: ["-Xss2m"] };
    const file = parseFailureFile(JSON.stringify({ ...JSON.parse(text), ...changes }), "real.json");
    expect(realKafkaOf(file)).toEqual({ real: "/nowhere/libs", jvmStart: "cold", ...changes });
  });

  test("is stored next to the model's file for that seed, and is only rerun on the same Kafka", () => {
    const store = new Store(folder.path);
    const model = store.writeFailure("healthy", "7", null, text.replace(/,"real":[^}]*/, ""));
    const real = store.writeFailure("healthy", "7", null, text);
    expect([model, real]).toEqual([
      "store/healthy/7/failure.json",
      "store/healthy/7.2/failure.json",
    ]);
    store.writeFailure("healthy", "9", null, text.replace('"seed":"7"', '"seed":"9"'));
    const { overrides } = JSON.parse(text);
    const files = (kafka) =>
      knownFailures(folder.path, "healthy", { overrides, kafka })
        .map(({ file }) => file)
        .sort();
    expect(files(null)).toEqual([model]);
    expect(files({ real: "/nowhere/libs" })).toEqual([real, "store/healthy/9/failure.json"]);
    expect(files({ real: "4.4.0" })).toEqual([]);
  });
});
