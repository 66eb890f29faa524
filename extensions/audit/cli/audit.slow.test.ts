/** Tests `trial audit` from the files to the commands that it prints. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";
import { MEASURE_NAMES, MEASURES } from "../../../src/advice/measures.ts";
import type { AuditReport } from "../screens/audit-report.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test("finds the loss that min.insync.replicas=1 allows, and its commands reproduce its numbers", async () => {
  const line =
    "audit examples/audit/compose.yaml --seeds 1 --set timeouts=fast --workers 0 --write incidents --fail-on loss --json";
  const { code, out, err } = await folder.trial(...line.split(" "));
  expect(code).toBe(1);
  expect(err).toMatch(/^FAILED {2}double failure: \d+ of \d+ acknowledged records were lost/m);
  const { incidents, advice }: AuditReport = JSON.parse(out);
  expect(readdirSync(join(folder.path, "incidents"))).toEqual(
    expect.arrayContaining(incidents.map(({ name }) => `${name}.yaml`)),
  );
  expect(advice.changes).toMatchObject([
    { setting: "min.insync.replicas", value: 2, file: "examples/audit/compose.yaml" },
  ]);
  const lossy = incidents.filter(({ result }) => result?.measures.lost !== 0);
  expect(lossy).toMatchObject([
    { remedies: [{ settings: "min.insync.replicas=2", measures: { lost: 0 } }] },
  ]);
  const rows = [lossy[0]?.result, lossy[0]?.remedies[0]];
  // The leader's two roles give these rows figures from more than one trial.
  expect(rows.flatMap((row) => row.otherCommands)).not.toEqual([]);
  for (const { command, otherCommands, measures: shown } of rows) {
    const repeated = {};
    for (const printed of [{ command, measures: MEASURE_NAMES }, ...otherCommands]) {
      const words = printed.command.split(" ").slice(4);
      const { outcome } = JSON.parse((await folder.trial(...words, "--json")).out);
      for (const name of printed.measures) repeated[name] = MEASURES[name](outcome);
    }
    expect(repeated).toEqual(shown);
  }
});

test("recommends acks=all, with the trials in a worker of the built program", () => {
  folder.write("fast.properties", "acks=1\nrequest.timeout.ms=5000\n");
  const line =
    "audit fast.properties --kafka 4.4 --seeds 1 --workers 1 --set rate=2 --set timeouts=fast --set offsets.topic.num.partitions=1 --json";
  const words = [join(import.meta.dirname, "../../../bin/trial.js"), ...line.split(" ")];
  const out = execFileSync(process.execPath, words, { cwd: folder.path, stdio: "pipe" });
  const { incidents } = JSON.parse(String(out));
  const { result, remedies } = incidents.find(({ name }) => name === "double-failure");
  expect(result.measures.lost).toBeGreaterThan(0);
  expect(remedies).toMatchObject([{ settings: "acks=all", measures: { lost: 0 } }]);
});

test("--fail-on is undecided if the readings of a value disagree, and one screen says how to settle it", async () => {
  folder.write("open.properties", `acks=\${LEVEL}\n`);
  const line =
    "audit open.properties --kafka 4.4 --seeds 1 --workers 0 --set rate=2 --set timeouts=fast --fail-on loss";
  const { code, out } = await folder.trial(...line.split(" "));
  expect(out).toMatch(/^INCONCLUSIVE .*To test it.*If unsafe +records are lost/ms);
  expect(out).toContain('--set "producers[*].config.acks=all"');
  expect(code).toBe(2);
  expect(out.trimEnd().split("\n").length).toBeLessThanOrEqual(60);
});

test("--dry-run lists each setting with its origin", async () => {
  const { code, out } = await folder.trial(..."audit examples/audit --dry-run".split(" "));
  expect(code).toBe(0);
  expect(out).toMatch(/replication\.factor=3\s+\(examples\/audit\/compose\.yaml:\d+\)/);
});

test.each([
  ["examples/audit --client java8", "expected one of librdkafka"],
  ["examples/audit --seeds 1..100000000", "expected at most 10000 seeds"],
  ["examples/audit --dry-run --fail-on loss", "--fail-on: does not apply to --dry-run"],
  ["examples/audit --dry-run --write none", "--write: does not apply to --dry-run"],
  ["examples/audit --set duration=5s", "each incident has its own"],
  ["missing.properties", "missing.properties"],
  ["examples/audit/compose.yaml --seeds 1..", "expected a closed range"],
  ["examples/audit/compose.yaml --set ack=1", 'Did you mean "acks"'],
])("audit %s is rejected before anything runs", async (line, message) => {
  const { code, err } = await folder.trial("audit", ...line.split(" "));
  expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining(message) });
});

test("a file in the place of a subfolder of --write is rejected before anything runs", async () => {
  mkdirSync(join(folder.path, "taken"), { recursive: true });
  folder.write("taken/recommended", "kind: ConfigMap\n");
  const { code, out } = await folder.trial("audit", "examples/audit", "--write", "taken");
  expect([code, out]).toEqual([64, ""]);
});

test.each([[[1, 5]], [[4, 1, 9]]])(
  "impossible topics among %j do not hide the others",
  async (factors) => {
    const topics = factors.map(
      (factor) => `kind: KafkaTopic\nmetadata: { name: t${factor} }\nspec: { replicas: ${factor} }`,
    );
    folder.write(
      "wide.yaml",
      ["kind: Kafka\nspec: { kafka: { replicas: 3 } }", ...topics].join("\n---\n"),
    );
    const { code, out, err } = await folder.trial("audit", "wide.yaml", "--dry-run");
    expect(out).toContain("t1: stops and can lose records");
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining("exceeds the number") });
  },
);
