import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { sampleVariant } from "../../src/api/explore/variant-sample.ts";
import { Store } from "../../src/campaign/files/store.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { exploreIn, variantIn } from "../../src/cli/testing/explore.ts";
import { Exploration } from "../../src/explore/exploration.ts";
import { soakOnly } from "../../src/util/testing/samples.ts";

const TRIAL = join(packageRoot(), "bin/trial.js");
const folder = new TestFolder();
folder.searchThreads = 2;
afterAll(() => folder.remove());

it.each([
  ["unsafe", "joinIsr: () => true", 2, 2],
  ...soakOnly(
    [
      "large",
      "joinIsr: (i, kafka) => kafka() || i.follower.logEndOffset === i.leaderEpochStartOffset + 2",
      2,
      3,
    ],
    ["safe", "flush: () => true", 1, 1],
  ),
])(
  "gives the variant %s the same answer on any number of threads",
  (name, decisions, faults, count) => {
    variantIn(folder, name, decisions);
    const [first, second] = [0, count].map((threads) => {
      const exploration = new Exploration({
        source: null,
        overrides: [],
        extensions: [],
        variant: join(folder.path, `${name}.ts`),
        faults,
        budgetMs: null,
        also: [],
        failOn: [],
        store: new Store(folder.path),
        sampler: sampleVariant,
        threads,
      });
      const shares = Array.from(exploration.run(), ({ done }) => done);
      expect(shares).toEqual(shares.toSorted((a, b) => a - b));
      return exploration.answers();
    });
    expect(first[0].verdict).toBe(name === "safe" ? "held" : "violated");
    expect(second).toEqual(first);
  },
);

it.each([
  ["SIGINT", "electLeader"],
  ["SIGTERM", "zabVote"],
])("ends on %s while %s loops, and gives the finished bound", async (signal, decision) => {
  const loop = `process.getBuiltinModule("fs").writeFileSync("${signal}", ""); for (;;);`;
  const flag = variantIn(
    folder,
    decision,
    `${decision}(i, kafka) { if (i.candidates?.length === 3) return kafka(); ${loop} }`,
  );
  const child = spawn(process.execPath, [TRIAL, "explore", ...flag.split(" ")], {
    cwd: folder.path,
  });
  const chunks = child.stdout.toArray();
  await expect.poll(() => existsSync(join(folder.path, signal)), { timeout: 120_000 }).toBe(true);
  child.kill(signal);
  expect((await once(child, "exit"))[0]).toBe(2);
  const screen = (await chunks).join("").replaceAll(/\s+/g, " ");
  expect(screen).toContain(`your ${decision} did not return, and the search was interrupted`);
  expect(screen).toMatch(/up to 0 faults|no bound was finished/);
});

it.each([
  ["process.argv", 'process.argv.includes("--hasty")', "{ acknowledge }"],
  ...soakOnly(["a global while it loads", "globalThis.isHasty", "{ acknowledge }"]),
  [
    "a global in a decision",
    "true",
    "{ acknowledge: (_, kafka) => (globalThis.isHasty ? acknowledge() : kafka()) }",
  ],
])("searches the variant that a program has set up through %s", (_, condition, decisions) => {
  folder.write(
    "hasty.js",
    `const acknowledge = () => "acknowledge";
export default { name: "hasty", flush: () => true, ...(${condition} && ${decisions}) };`,
  );
  folder.write(
    "program.cjs",
    `globalThis.isHasty = true;
const { explore } = require(${JSON.stringify(join(packageRoot(), "dist/testing.cjs"))});
console.log(explore({ variant: "./hasty.js", faults: 1, only: ["kill"] }).verdict);`,
  );
  const options = { cwd: folder.path, encoding: "utf8" };
  const { stdout, stderr } = spawnSync(process.execPath, ["program.cjs", "--hasty"], options);
  expect(stdout, stderr).toBe("violated\n");
});

it.runIf(process.platform === "linux").each([8, ...soakOnly(20)])(
  "searches a variant with %i GB of addresses, and exits although it has left a timer",
  (gigabytes) => {
    folder.write(
      "timer.ts",
      'setInterval(() => {}, 1000); export default { name: "timer", flush: () => true };',
    );
    const line = `ulimit -v ${gigabytes * 2 ** 20}; "$0" "$1" explore --variant ./timer.ts --faults 0`;
    const options = { cwd: folder.path, encoding: "utf8", timeout: 240_000 };
    const { status, stdout } = spawnSync("bash", ["-c", line, process.execPath, TRIAL], options);
    expect([status, stdout.split(" ")[0]]).toEqual([0, "HOLDS"]);
  },
);

it("reports a variant that ends its thread", async () => {
  const { code, screen } = await exploreIn(
    folder,
    variantIn(folder, "exits", "flush: () => process.exit(0)"),
  );
  expect([code, screen]).toEqual([64, expect.stringContaining("process.exit")]);
});

it.runIf(process.platform === "linux").each(["--kafka 4.4", ...soakOnly("zookeeper-search")])(
  "gives the finished bound of %s under ulimit",
  (question) => {
    // Node 20 starts with 50 MB of data, and Node 24 with over 500 MB.
    const status = spawnSync(process.execPath, [
      "-p",
      "fs.readFileSync('/proc/self/status', 'utf8')",
    ]);
    const kilobytes = Number(/^VmData:\s+(\d+)/m.exec(status.stdout)[1]) + 250_000;
    const line = `ulimit -d ${kilobytes}; "$0" "$1" explore ${question} --faults 8 --json`;
    const { stdout } = spawnSync("bash", ["-c", line, process.execPath, TRIAL], {
      cwd: folder.path,
      encoding: "utf8",
    });
    expect(JSON.parse(stdout).answers[0].rows[0].exhausted).toBeGreaterThanOrEqual(0);
  },
);

it.each([
  ["fills an array", "", "const all = []; for (;;) all.push(1);", 2, "limit on memory"],
  ["loops while it loads", "for (;;);", "", 64, "still loading"],
  ["needs the main thread", "process.chdir('.');", "return logEndOffset;", 1, "is lost"],
  ...soakOnly([
    "fills a map",
    "",
    "const all = new Map(); for (;;) all.set({}, [1]);",
    2,
    "limit on memory",
  ]),
])("answers for a variant that %s", (_, top, body, code, words) => {
  folder.write(
    "odd.js",
    `${top} export default { name: "odd", highWatermark({ logEndOffset }) { ${body} } };`,
  );
  const line = [TRIAL, "explore", "--variant", "./odd.js", "--budget", body === "" ? "1s" : "4m"];
  const { status, stdout, stderr } = spawnSync(process.execPath, line, {
    cwd: folder.path,
    encoding: "utf8",
  });
  expect([status, (stdout + stderr).replaceAll(/\s+/g, " ")]).toEqual([
    code,
    expect.stringContaining(words),
  ]);
});
