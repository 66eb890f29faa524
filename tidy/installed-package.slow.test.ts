/**
 * Installs the tarball outside the checkout, and follows the README on this Node and on each one in
 * KAFKA_TRIAL_NODES (paths separated by colons). They all share one home folder, as after an upgrade of Node.
 */
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NODE_BINARIES } from "../lab/platforms/node-binaries.ts";
import { sized, subset } from "../src/util/testing/samples.ts";

const ROOT = join(import.meta.dirname, "..");
/** Root ignores permissions, so it runs the package as the user `nobody`. */
const USER = process.getuid() === 0 ? { uid: 65534, gid: 65534 } : {};

const readme = readFileSync(join(ROOT, "README.md"), "utf8");
const [, command, shownOutput] =
  /```sh\nnpx --no -- trial (run [^\n]+)\n```\s+```text\n(.+?)\n(?:\.\.\.|```)/s.exec(readme);
const [, property] = /```ts\n([^`]*trialProperty[^`]*)```/.exec(readme);
const [, scenario] = /```yaml\n([^`]*)```/.exec(readme);

const scratch = mkdtempSync(join(tmpdir(), "trial-installed-"));
const project = join(scratch, "project");
const installed = join(project, "node_modules/kafka-trial");
const home = join(scratch, "home");
const readOnlyHome = join(scratch, "read-only-home");
const node = join(scratch, "node");

function run(HOME, ...args) {
  const env = { HOME, PATH: process.env.PATH, NO_COLOR: "1" };
  return execFileSync(node, args, {
    cwd: project,
    env,
    encoding: "utf8",
    stdio: "pipe",
    timeout: 280_000,
    ...USER,
  });
}
const trial = (HOME, line) => run(HOME, "node_modules/.bin/trial", ...line.split(" "));
const runProperty = (HOME) => run(HOME, "node_modules/.bin/vitest", "run", "--no-cache");

/** A file gets a new inode when it is recorded again. */
function codeCaches() {
  const folder = join(home, ".cache/kafka-trial/code");
  return readdirSync(folder).map((name) => `${name} ${statSync(join(folder, name)).ino}`);
}

beforeAll(() => {
  for (const folder of [project, home, readOnlyHome]) mkdirSync(folder);
  const npm = (cwd, ...args) => execFileSync("npm", args, { cwd, encoding: "utf8" });
  // The `prepack` script would write to dist, which other tests are using.
  npm(ROOT, "pack", "--silent", "--ignore-scripts", "--pack-destination", project);
  const [tarball] = readdirSync(project);
  const { devDependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  const tools = ["fast-check", "vite", "vitest"].map((name) => `${name}@${devDependencies[name]}`);
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  writeFileSync(join(project, "readme.test.ts"), property);
  writeFileSync(join(project, "leader-dies.yaml"), scenario);
  npm(project, "install", "--prefer-offline", "--no-audit", "--no-fund", `./${tarball}`, ...tools);
  execFileSync("chmod", ["-R", "a+rX", scratch]);
  for (const folder of [project, home]) chmodSync(folder, 0o777);
  execFileSync("chmod", ["-R", "a-w", installed, readOnlyHome]);
});

afterAll(() => {
  execFileSync("chmod", ["-R", "u+w", scratch]);
  rmSync(scratch, { recursive: true });
});

// In CI, the first is the newest release of Node, and the second is the oldest.
describe.each(subset(NODE_BINARIES, (_, index) => index < 2))(
  "a read-only install on %s",
  (binary) => {
    beforeAll(() => {
      rmSync(node, { force: true });
      copyFileSync(binary, node);
      chmodSync(node, 0o755);
    });

    test("runs the README's scenario with an unwritable home", () => {
      expect(trial(readOnlyHome, command)).toContain(shownOutput);
      expect(readdirSync(readOnlyHome)).toEqual([]);
    });

    test("runs a trial alike with an unwritable home, and with a cold and a warm cache", () => {
      const brief = "run healthy --seed 1 --set duration=1s --set load=0.1";
      const output = trial(readOnlyHome, brief);
      expect(trial(home, brief)).toBe(output);
      const recorded = codeCaches();
      expect(recorded).toContainEqual(expect.stringMatching(/^run-/));
      expect(trial(home, brief)).toBe(output);
      expect(codeCaches()).toEqual(recorded);
    });

    if (NODE_BINARIES.indexOf(binary) < sized(1, 2))
      test("runs the README's property", () => {
        expect(runProperty(home)).toMatch(/Tests +1 passed \(1\)/);
        expect(codeCaches()).toContainEqual(expect.stringMatching(/^fast-check-\w+-warm /));
      });

    test("imports the library with an unwritable home, and with a cold and a warm cache", () => {
      const script = 'import { runTrial } from "kafka-trial"; console.log(typeof runTrial);';
      for (const folder of [readOnlyHome, home, home])
        expect(run(folder, "--input-type=module", "-e", script)).toBe("function\n");
    });

    test("reuses the caches of a campaign and its worker", () => {
      const campaign = "campaign healthy --seeds 1..2 --workers 1 --set duration=1s --json";
      trial(home, campaign);
      const recorded = codeCaches();
      expect(recorded).toContainEqual(expect.stringMatching(/^worker-/));
      expect(JSON.parse(trial(home, campaign))).toMatchObject({ held: 2 });
      expect(codeCaches()).toEqual(recorded);
    });
  },
);
