/** A search that passes no longer does once one of its requirements cannot be met. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { soakOnly } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn, variantIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const SCENARIO = `timeouts: fast
duration: 4s
topics: [{ name: a, config: { min.insync.replicas: 2 } }]
producers: [{ rate: 10 }]
`;

folder.write("safe.yaml", SCENARIO);
folder.write(
  "tiered.yaml",
  `${SCENARIO}cluster: { config: { remote.log.storage.system.enable: true } }`,
);
folder.write(
  "throws.mjs",
  "export default (now) => now.replicas.every(({ log }) => log.length <= 3 || now.missing);",
);

const GATES = [
  "--kafka 4.4 --fail-on loss",
  ...soakOnly("--kafka 3.9", "--kafka 2.8 --set acks=all --fail-on loss"),
];

const IMPOSSIBLE = [
  ["--property ./throws.mjs", 2],
  [variantIn(folder, "same", "highWatermark: (_, kafka) => kafka()"), 2],
  ["--kafka 2.8 --set acks=all --set topics[0].config.min.insync.replicas=4", 2],
  ["tiered.yaml", 2],
  ["--faults 9 --budget 1ms", 2],
  ["--fail-on unavailable --down 1", 64],
] as const;

test.each(GATES)("%s", { timeout: 120_000 }, async (gate) => {
  const line = `${gate} --faults 0 --junit result.xml`;
  const passing = await exploreIn(folder, `safe.yaml ${line}`);
  expect(passing).toMatchObject({ code: 0, status: "passed", exitCode: 0, untested: [] });
  expect(passing.screen).not.toMatch(/Warning|Untested/);
  for (const [flags, code] of IMPOSSIBLE) {
    const scenario = flags.endsWith(".yaml") ? "" : "safe.yaml ";
    const result = await exploreIn(folder, `${scenario}${line} ${flags}`);
    expect([flags, result.code]).toEqual([flags, code]);
    if (code === 64) continue;
    expect(result).toMatchObject({ status: "inconclusive", exitCode: 2, verdict: "unknown" });
    expect(result.screen).toMatch(/^INCONCLUSIVE /);
    expect(result.screen).toContain(result.untested[0].remedy);
    expect(readFileSync(join(folder.path, "result.xml"), "utf8")).toContain('type="inconclusive"');
  }
});

test("a quorum rejects the flags that only a partition uses", async () => {
  const { code, screen } = await exploreIn(folder, "zookeeper-search --only kill");
  expect([code, screen]).toEqual([64, expect.stringContaining("--only: applies to a partition")]);
});
