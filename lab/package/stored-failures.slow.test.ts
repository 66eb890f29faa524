/** Follows stored failures through later campaigns, edits of the scenario, and a disk without room. */
import { spawnSync } from "node:child_process";
import { existsSync, linkSync, lstatSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
});
afterEach(() => folder.remove());

const scenario = (acks: string, rate = 4) => `name: s
description: The leader is cut off.
kafka: 4.4
timeouts: fast
duration: 4s
cluster: { controllers: 1 }
topics: [{ name: orders, replicationFactor: 3 }]
producers: [{ rate: ${rate}, config: { acks: ${acks} } }]
faults: [{ partition: leader(orders-0), peers: servers, at: 500ms, for: 3s }]
`;
const at = (name: string) => join(folder.path, name);
const read = (name: string) => readFileSync(at(name), "utf8");
async function trial(line: string) {
  const { code, out, err } = await folder.trial(...line.split(" "), "--json");
  return { ...JSON.parse(out), code, screen: err.replace(/\s+/g, " ") };
}
const campaign = (options: string) => trial(`campaign s.yaml --workers 0 ${options}`);
const journals = () => readdirSync(at("store/campaigns")).map((name) => `store/campaigns/${name}`);
const BUG = "--variant acknowledge-before-commit";
const FILE = "store/s/1+acknowledge-before-commit/failure.json";

test.each(["unavailable>100ms", ...soakOnly("loss")])(
  "--fail-on %s leaves a file that replays and shrinks",
  async (condition) => {
    folder.write("s.yaml", scenario(condition === "loss" ? "1" : "all"));
    const file = "store/s/1/failure.json";
    await trial(`run s.yaml --seed 1 --fail-on reorder,${condition}`);
    expect(JSON.parse(read(file)).failOn).toEqual([condition]);
    const shrunk = await trial(`shrink ${file} --budget 1s`);
    expect(shrunk.faultsAfter).toBe(1);
    for (const path of [file, shrunk.file]) expect((await trial(`replay ${path}`)).code).toBe(1);
  },
);

test("a met condition is rerun under that condition, until the scenario is edited", async () => {
  folder.write("s.yaml", scenario("1"));
  await campaign("--seeds 1..12 --fail-on loss");
  expect(readdirSync(at("store/s"))).toHaveLength(10);
  expect(await campaign("--seeds 20")).toMatchObject({ code: 0, trials: 1 });
  expect(await campaign("--seeds 20 --fail-on loss")).toMatchObject({ code: 1, trials: 4 });
  folder.write("s.yaml", scenario("all"));
  const fixed = await campaign("--seeds 20 --fail-on loss");
  expect(fixed).toMatchObject({ code: 0, reruns: [] });
  expect(fixed.screen).toContain("Not rerun 3 stored failures, because the scenario has changed");
  expect(existsSync(at("store/quiet.ndjson"))).toBe(false);
});

test("a violation outlives the meaning of its seed, also in a resumed campaign", async () => {
  folder.write("s.yaml", scenario("all"));
  await trial(`run s.yaml --seed 1 ${BUG}`);
  const original = read(FILE);
  expect(await campaign(`--seeds 1 ${BUG}`)).toMatchObject({ trials: 1, reruns: [{ file: FILE }] });
  folder.write("s.yaml", scenario("all", 5));
  const both = await campaign(`--seeds 1 ${BUG}`);
  expect(both).toMatchObject({
    violated: 2,
    reruns: [{ failedAgain: true, sameFingerprint: true }],
  });
  expect(both.screen).toContain(`Replay npx --no -- trial replay ${FILE}`);
  expect(read(FILE)).toBe(original);
  // The campaign was killed between the stored trial and the present one.
  folder.write(
    "cut.ndjson",
    read(journals().at(-1))
      .split("\n")
      .slice(0, 2)
      .join("\n")
      .replace(/"process":\{.*?\},/, ""),
  );
  expect(await campaign("--resume cut.ndjson")).toMatchObject({ trials: 2 });
  expect(await trial("merge cut.ndjson")).toMatchObject({ trials: 2 });
});

test("a pass with another fingerprint is unproven, and counts once across shards", async () => {
  folder.write("s.yaml", scenario("all"));
  await trial(`run s.yaml --seed 1 ${BUG}`);
  folder.write(FILE, JSON.stringify({ ...JSON.parse(read(FILE)), variant: null }));
  for (const shard of ["1/2", "2/2"]) await campaign(`--seeds 2..3 --shard ${shard}`);
  const merged = await trial(`merge ${journals().join(" ")}`);
  expect(merged).toMatchObject({ code: 0, trials: 3 });
  expect(merged.screen).toContain("Unproven 1 stored failure");
  expect(merged.screen).toContain(`npx --no -- trial replay ${FILE}`);
});

function shell(script: string) {
  folder.write("s.yaml", scenario("all"));
  const run = `run() { "$NODE" "$TRIAL" run s.yaml --seed 1 "$@"; }; ${script}`;
  const env = {
    ...process.env,
    NODE: process.execPath,
    TRIAL: join(packageRoot(), "bin/trial.js"),
    NODE_DISABLE_COMPILE_CACHE: "1",
  };
  return spawnSync("sh", ["-c", run], { cwd: folder.path, env, encoding: "utf8" });
}

test.each([
  ["--out", 1, symlinkSync],
  ["--history", 1, linkSync],
  ...soakOnly(["--junit", 0, symlinkSync], ["--report", 1, symlinkSync]),
])("%s keeps the old file if there is no room for the new one", (flag, blocks, link) => {
  shell(`run ${flag} old`);
  // The new file must be longer than the old one, and the old one must still show its kind.
  const old =
    flag === "--report" ? '<script type="text/plain" id="recording">' : read("old").slice(0, 200);
  folder.write("old", old);
  link(at("old"), at("output"));
  expect(shell(`ulimit -f ${blocks}; run ${flag} output`).stderr).toContain("EFBIG");
  expect(read("output")).toBe(old);
  expect(readdirSync(folder.path).sort()).toEqual(["old", "output", "s.yaml"]);
});

test("outputs go through links, pipes and redirected descriptors", () => {
  symlinkSync("target", at("link"));
  const { stdout } = shell(
    "{ run --out link --junit /dev/stdout --history /dev/fd/3 | cat; echo end >&3; } 3>>log",
  );
  expect(stdout).toContain("<testsuites");
  expect(lstatSync(at("link")).isSymbolicLink()).toBe(true);
  expect(JSON.parse(read("target")).seed).toBe("1");
  expect(read("log")).toMatch(/invoke.*\nend\n$/s);
});
