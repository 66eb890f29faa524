/**
 * Installs the tarball into a folder with a space in its name, and follows the README on Node's Windows build
 * under Wine. Every result must equal that on Linux. KAFKA_TRIAL_WINDOWS_NODE is the path of `node.exe`.
 */
import { execFileSync, spawnSync } from "node:child_process";
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  MISSPELLED,
  VALID,
  writeProject,
} from "../../src/campaign/variants/testing/awkward-files.ts";
import { sized } from "../../src/util/testing/samples.ts";

const ROOT = join(import.meta.dirname, "../..");
const WINDOWS_NODE = process.env.KAFKA_TRIAL_WINDOWS_NODE;
const TRIAL = "node_modules/kafka-trial/bin/trial.js";
const README = readFileSync(join(ROOT, "README.md"), "utf8");
const SMALL = `timeouts: fast
duration: 3s
cluster: { brokers: 1, zookeeper: 1 }
topics: [{ name: orders, replicationFactor: 1 }]
producers: [{ rate: 5 }]
faults: [{ wipe-disk: b1, at: 2s, for: 1s }]
`;

const AWKWARD = [
  ...Object.values(VALID),
  ...Object.values(MISSPELLED),
  ["let value;\n\nthrow new Error('line 3');"],
];
const AWKWARD_SCRIPT = `import { parseScenarioFile, resolveScenario, runTrial } from "kafka-trial";
const scenario = resolveScenario(parseScenarioFile(${JSON.stringify(SMALL)}, "small.yaml"), "1");
for (let index = 0; index < ${AWKWARD.length}; index++) {
  try {
    runTrial({ scenario, seed: "1", variant: "./awkward/" + index + "/main.ts" });
  } catch (error) {
    console.log(error.message);
  }
}`;
const VARIANT_CAMPAIGN =
  "campaign healthy --set duration=1s --seeds 1..2 --workers 2 --variant ./workers.ts";
const VARIANT_SEARCH = `explore --variant ./workers.ts ${sized("--faults 0", "--faults 1 --only kill")}`;

const scratch = mkdtempSync(join(tmpdir(), "trial-windows-"));
const [linux, windows] = ["on linux", "on windows"].map((name) => join(scratch, name));
const env = {
  ...process.env,
  NO_COLOR: "1",
  WINEPREFIX: join(scratch, "prefix"),
  WINEDEBUG: "-all",
  // Wine would offer to download these two.
  WINEDLLOVERRIDES: "mscoree,mshtml=",
  XDG_CACHE_HOME: join(scratch, "cache"),
};
const has = (tool) => spawnSync(tool, ["--version"]).status === 0;

/** Under Wine, Node cannot write to a Unix pipe, so the output goes through files. */
function run(cwd, program, ...words) {
  const files = ["out", "err"].map((name) => join(scratch, name));
  const descriptors = files.map((file) => openSync(file, "w"));
  const { status } = spawnSync(program, words, { cwd, env, stdio: ["ignore", ...descriptors] });
  descriptors.forEach(closeSync);
  const [out, err] = files.map((file) => readFileSync(file, "utf8"));
  return { status, out, err };
}

const onLinux = (line) =>
  run(linux, "sh", "-c", line.replace("npx --no -- trial", `node ${TRIAL}`));

/** Like npx, `trial.cmd` passes its whole command line on. */
function onWindows(line) {
  writeFileSync(
    join(windows, "line.cmd"),
    `@${line.replace("npx --no -- trial", "trial.cmd")}\r\n`,
  );
  return run(windows, "wine", "cmd", "/c", "line.cmd");
}

function write(name, text) {
  for (const project of [linux, windows]) {
    mkdirSync(join(project, name, ".."), { recursive: true });
    writeFileSync(join(project, name), text);
  }
}

/** Returns the JSON that both print, apart from what depends on the host's speed. */
function expectSameJson(line, fields, windowsLine = line) {
  const [expected, actual] = [onLinux(`${line} --json`), onWindows(`${windowsLine} --json`)];
  expect(actual.status, actual.err).toBe(expected.status);
  const [wanted, found] = [expected, actual].map(({ out }) => JSON.parse(out));
  for (const field of fields) {
    expect(wanted[field], field).toBeDefined();
    expect(found[field], field).toEqual(wanted[field]);
  }
  return found;
}

function expectSameVariants({ out, err }) {
  const expected = onLinux("node awkward.js").out;
  expect(expected.match(/does not export/g), expected).toHaveLength(Object.keys(MISSPELLED).length);
  expect(out, err).toBe(expected);
}

/** Go programs such as esbuild need `ProcessPrng`, which Windows 10 has and Wine 8 lacks. */
function addProcessPrng() {
  const definition = join(scratch, "prng.def");
  const library = join(env.WINEPREFIX, "drive_c/windows/system32/bcryptprimitives.dll");
  writeFileSync(definition, "EXPORTS\nProcessPrng = advapi32.SystemFunction036\n");
  execFileSync("x86_64-w64-mingw32-ld", ["--shared", "--entry=0", "-o", library, definition]);
}

beforeAll(() => {
  mkdirSync(linux);
  const npm = (cwd, ...words) => execFileSync("npm", words, { cwd, encoding: "utf8" }).trim();
  // The `prepack` script would write to dist, which other tests are using.
  const tarball = npm(ROOT, "pack", "--silent", "--ignore-scripts", "--pack-destination", scratch);
  const { devDependencies } = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
  writeFileSync(join(linux, "package.json"), '{ "type": "module" }');
  const packages = [join(scratch, tarball), `fast-check@${devDependencies["fast-check"]}`];
  npm(linux, "install", "--prefer-offline", "--no-audit", "--no-fund", ...packages);
  // esbuild has a binary for each platform.
  write("package.json", readFileSync(join(linux, "package.json")));
  npm(
    windows,
    "install",
    "--prefer-offline",
    "--no-audit",
    "--no-fund",
    "--ignore-scripts",
    "--os=win32",
    "--cpu=x64",
  );
  write("my files/small.yaml", SMALL);
  write(
    "workers.ts",
    'namespace A { export const name = "a"; } export default { ...A, flush: () => true };',
  );
  write("awkward.js", AWKWARD_SCRIPT);
  for (const folder of [linux, windows]) {
    for (const [index, [main, others]] of AWKWARD.entries()) {
      const printing = `${main}\nconsole.log(JSON.stringify(value));`;
      writeProject(join(folder, `awkward/${index}`), [printing, others]);
    }
  }
});

afterAll(() => {
  spawnSync("wineserver", ["-k"], { env });
  spawnSync("wineserver", ["-w"], { env });
  rmSync(scratch, { recursive: true });
});

describe.runIf(WINDOWS_NODE && has("wine"))("under Wine", () => {
  beforeAll(() => {
    cpSync(WINDOWS_NODE, join(windows, "node.exe"));
    writeFileSync(join(windows, "trial.cmd"), `@node.exe ${TRIAL} %*\r\n`);
    expect(run(windows, "wine", "winecfg", "-v", "win10").status).toBe(0);
    addProcessPrng();
    expect(onWindows("node -p process.platform").out.trim()).toBe("win32");
  });

  test("the README's scenario fails, replays and shrinks", () => {
    const [fail, replay, shrink] = ["run .* --fail-on loss", "replay \\S+", "shrink \\S+"].map(
      (words) => new RegExp(`^npx --no -- trial ${words}$`, "m").exec(README)[0],
    );
    // The gate takes a smaller scenario through the same commands.
    const first = sized(
      'npx --no -- trial run "my files/small.yaml" --seed 1 --fail-on loss',
      fail,
    );
    expectSameJson(first, ["fingerprint", "headline", "failureFile"]);
    expect(expectSameJson(replay, ["fingerprint"]).replay.sameFingerprint).toBe(true);
    // The default budget would end the two searches at different points on a busy machine.
    expectSameJson(`${shrink} --budget 20m`, ["events", "necessary", "file", "command"]);
    expectSameJson(replay, ["fingerprint"]);
  }, 900_000);

  test("the README's property runs the same trials", () => {
    const [, property] = /```ts\n([^`]*assertChecksHeld[^`]*)```/.exec(README);
    const runs = sized(2, 4);
    // Wine 8 cannot load Vitest's compiler.
    const script = property
      .replace('import { test } from "vitest";', "const test = (_name, body) => body();")
      .replace("assertChecksHeld(result", "console.log(result.fingerprint) ?? $&")
      .replace(/numRuns: \d+/, `numRuns: ${runs}`);
    write("property.js", script);
    const [expected, actual] = [onLinux("node property.js"), onWindows("node property.js")];
    expect(expected.out.match(/^[0-9a-f]{16}$/gm)).toHaveLength(runs);
    expect(actual).toEqual(expected);
  });

  test("cmd.exe runs the commands that a campaign on two workers prints", () => {
    const line =
      'npx --no -- trial campaign ".\\my files\\*.yaml" --seeds 1..2 --workers 2 --fail-on loss';
    const { status, out } = onWindows(`${line} --set "producers[*].rate=6"`);
    expect(status, out).toBe(1);
    const commands = out.match(/npx --no -- trial (run|replay) .*/g);
    expect(commands.join()).toContain('"./my files/small.yaml"');
    for (const command of commands) expect(onWindows(command).status, command).toBe(1);
    const merged = onWindows("npx --no -- trial merge store\\campaigns\\*.ndjson --json");
    expect(JSON.parse(merged.out), merged.err).toMatchObject({ trials: 2 });
  });

  test("a seed may be the name of a device", () => {
    const line = 'npx --no -- trial run "my files/small.yaml" --seed nul --fail-on loss';
    const { failureFile } = expectSameJson(line, ["fingerprint"]);
    expect(failureFile).toBe("store/small/_nul_/failure.json");
    expect(onWindows(`npx --no -- trial view ${failureFile} --out page.html`).status).toBe(0);
    expect(readFileSync(join(windows, "page.html"), "utf8")).toContain("<html");
  });

  test("a seed stays as it is, and has its own files", () => {
    const files = ["my files\\a", "A", "a"].map((seed) => {
      const line = `npx --no -- trial run "my files/small.yaml" --seed "${seed}" --fail-on loss --report`;
      return expectSameJson(line, ["seed", "fingerprint"]).failureFile.toLowerCase();
    });
    expect(new Set(files).size).toBe(3);
  });

  test("a variant is loaded with its imports", () => {
    write("my files/rules/index.ts", "export const joins: boolean = true;");
    write(
      "my files/mine.ts",
      'import { joins } from "./rules"; export default { name: "mine", joinIsr: () => joins };',
    );
    const line =
      'npx --no -- trial run "my files/small.yaml" --seed 1 --variant "my files/mine.ts"';
    expectSameJson(line, ["fingerprint", "variant"], line.replaceAll("/", "\\"));
  });

  test("awkward variants mean the same, and workers load a variant", () => {
    expectSameVariants(onWindows("node awkward.js"));
    expect(expectSameJson(`npx --no -- trial ${VARIANT_CAMPAIGN}`, ["trials"]).held).toBe(2);
  });

  test("threads search a variant", () => {
    expect(expectSameJson(`npx --no -- trial ${VARIANT_SEARCH}`, ["verdict"]).verdict).toBe("held");
  });

  test("an audit reads a folder", () => {
    write("deploy/kafka/server.properties", "broker.id=1\nzookeeper.connect=zk:2181\n");
    write("deploy/kafka/producer.properties", "acks=1\n");
    const line = "npx --no -- trial audit ./deploy/kafka/ --dry-run --verbose";
    expect(onWindows(line.replaceAll("/", "\\"))).toEqual(onLinux(line));
  });

  test("what needs Linux says so, and the doctor agrees", () => {
    const { features } = JSON.parse(onWindows("npx --no -- trial doctor --json").out);
    expect(features[0].available).toBe(true);
    for (const { obstacle } of features) expect(obstacle ?? "WSL 2").toContain("WSL 2");
    for (const flag of ["--real", "--container"]) {
      const { obstacle } = features.find(({ name }) => name.includes(flag));
      const { status, err } = onWindows(`npx --no -- trial run healthy ${flag}`);
      expect([status, err]).toEqual([64, expect.stringContaining(obstacle)]);
    }
  });
});

for (const [runtime, ...words] of [["bun"], ["deno", "run", "--allow-all"]]) {
  test.runIf(has(runtime))(`${runtime} gives Node's fingerprint`, () => {
    const line = `run ${sized("leader-crash --set duration=12s", "jepsen-2013")} --seed 1 --json`;
    const { out, err } = run(linux, runtime, ...words, TRIAL, ...line.split(" "));
    expect(out, err).toContain(JSON.parse(onLinux(`npx --no -- trial ${line}`).out).fingerprint);
  });

  test.runIf(has(runtime))(`${runtime} reads awkward variants as Node does`, () => {
    expectSameVariants(run(linux, runtime, ...words, "awkward.js"));
  });

  // The gate has threads with a variant in the next test, and the search on threads under Wine.
  if (sized(false, true))
    test.runIf(has(runtime))(`${runtime} searches a variant on threads`, () => {
      const { out, err } = run(linux, runtime, ...words, TRIAL, ...VARIANT_SEARCH.split(" "));
      expect(out, err).toMatch(/^HOLDS/);
    });

  test.runIf(has(runtime))(`${runtime} loads a variant on workers`, () => {
    const { out, err } = run(
      linux,
      runtime,
      ...words,
      TRIAL,
      ...VARIANT_CAMPAIGN.split(" "),
      "--json",
    );
    expect(JSON.parse(out), err).toMatchObject({ trials: 2, held: 2 });
  });
}
