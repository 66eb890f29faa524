/** Installs the tarball in a project that has the oldest fast-check that we allow, or version 5. */
import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..");
const project = mkdtempSync(join(tmpdir(), "trial-fast-check-"));
/** fast-check 5 needs the iterator helpers of Node 22. The gate runs this file on the newest Node. */
const runsVersion5 = "Iterator" in globalThis;

const npm = (cwd, ...args) => execFileSync("npm", args, { cwd, stdio: "pipe" });
function node(...args) {
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: project });
  expect(status, `${stdout}${stderr}`).toBe(0);
  return `${stdout}`;
}

const PROGRAM = `import assert from "node:assert";
import { writeFileSync } from "node:fs";
import * as fc from "fast-check";
import { assertProperty, clusterProperty, clusters, faultPlans, trialProperty } from "kafka-trial/fast-check";

const parts = {
  cluster: clusters({ kafka: "4.4", brokers: 3, quorum: 1, partitions: 1 }),
  faults: faultPlans({ kinds: ["kill"], triggers: false, within: "2s", maxDuration: "1s" }),
};
const holds = trialProperty({ ...parts, workload: { duration: "3s", producers: [{ rate: 5 }] } }, () => true);
assertProperty(holds, { seed: 1, numRuns: 1 });

const fails = () => trialProperty(parts, () => false);
assert.throws(() => assertProperty(fails(), { seed: 1 }), /trial replay.*Shrunk [1-9]/s);
await assert.rejects(async () => fc.assert(fails(), { seed: 1, endOnFailure: true }), /trial replay/);

writeFileSync("shop.yaml", "timeouts: fast\\nduration: 3s\\nzones: { names: [a, b] }\\ntopics: [{ name: sales }]\\nproducers: [{ rate: 2 }]");
writeFileSync("server.properties", "broker.id=1\\nmin.insync.replicas=2");
const own = { scenario: "shop.yaml", config: "server.properties", faults: faultPlans({ maxDown: { zones: 1 } }) };
assert.throws(() => assertProperty(trialProperty(own, () => false), { seed: 1 }), /scenario: shop.yaml.*Shrunk [1-9]/s);

const commands = clusterProperty({ commands: fc.nat() }, (_, count) => count < 7);
await assert.rejects(async () => fc.assert(commands, { seed: 1, endOnFailure: true }), /Counterexample/);

if (fc.__version.startsWith("5")) {
  const run = (hooks) => () => assertProperty(holds, { seed: 1, numRuns: 1, plugins: [() => hooks] });
  assert.throws(run({ onAllRunsComplete: () => assert.fail("of a plugin") }), /of a plugin/);
  assert.throws(run({ beforeAll: async () => {} }), /Use await fc.assert/);
}`;

beforeAll(() => {
  // The `prepack` script would write to dist, which other tests are using.
  npm(ROOT, "pack", "--silent", "--ignore-scripts", "--pack-destination", project);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  writeFileSync(join(project, "program.js"), PROGRAM);
});
afterAll(() => rmSync(project, { recursive: true }));

describe.each(["4.0.0", "5.0.1"])("a project with fast-check %s", (version) => {
  const canRun = version.startsWith("4") || runsVersion5;
  beforeAll(() => {
    const tarball = readdirSync(project).find((name) => name.endsWith(".tgz"));
    const flags = ["--prefer-offline", "--no-audit", "--no-fund", "--save-exact"];
    npm(project, "install", ...flags, `fast-check@${version}`, `./${tarball}`);
  });

  test.runIf(canRun)("passes, fails and shrinks properties", () => {
    expect(node("program.js")).toMatch(/\b1 run\b/);
  });

  test.runIf(canRun)("can require the library", () => {
    const script = `const { faultPlans } = require("kafka-trial/fast-check");
      console.log(faultPlans() instanceof require("fast-check").Arbitrary);`;
    expect(node("--input-type=commonjs", "-e", script)).toBe("true\n");
  });
});

test("the declarations and the shipped properties compile with fast-check 5", () => {
  const installed = join(project, "node_modules/kafka-trial");
  for (const name of ["vitest", "@types"]) {
    rmSync(join(project, "node_modules", name), { recursive: true, force: true });
    symlinkSync(join(ROOT, "node_modules", name), join(project, "node_modules", name));
  }
  cpSync(join(installed, "properties"), join(project, "properties"), { recursive: true });
  const samples = readdirSync(join(project, "properties"))
    .filter((name) => name.endsWith(".ts"))
    .map((name) => join("properties", name));
  const options = "--noEmit --strict --module nodenext --target esnext --types node".split(" ");
  const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
  node(compiler, ...options, join(installed, "dist/types/fast-check.d.ts"));
  node(compiler, ...options, "--skipLibCheck", ...samples);
});
