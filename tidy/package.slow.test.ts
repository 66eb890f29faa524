/** The package as a user gets it: unpacked from the tarball, with only its declared dependencies next to it. */
import { execFileSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { buildSync } from "esbuild";
import { afterAll, beforeAll, expect, it } from "vitest";

const ROOT = resolve(import.meta.dirname, "..");
const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8"));
const ENTRIES = Object.keys(manifest.exports).filter((key) => key !== "./package.json");

const project = mkdtempSync(join(tmpdir(), "trial-package-"));
const installed = join(project, "node_modules/kafka-trial");
let paths: string[] = [];

const node = (...words: string[]) =>
  execFileSync(process.execPath, words, { cwd: project, encoding: "utf8" });

function link(...packages: string[]): void {
  for (const name of packages) {
    const path = join(project, "node_modules", name);
    mkdirSync(dirname(path), { recursive: true });
    rmSync(path, { force: true });
    symlinkSync(join(ROOT, "node_modules", name), path);
  }
}

beforeAll(() => {
  const words = ["pack", "--dry-run", "--json", "--ignore-scripts"];
  const [{ files }] = JSON.parse(execFileSync("npm", words, { cwd: ROOT, encoding: "utf8" }));
  paths = (files as { path: string }[]).map(({ path }) => path);
  for (const path of paths) cpSync(join(ROOT, path), join(installed, path));
  link(...Object.keys(manifest.dependencies));
});
afterAll(() => rmSync(project, { recursive: true }));

it("contains no sources and no path of the machine that built it", () => {
  expect(
    paths.filter((path) => /^((src|extensions|entries)\/|scenarios\/.*\.ts$)/.test(path)),
  ).toEqual([]);
  const built = paths.filter((path) => /^dist\/[^/]+\.(c?js|html)$/.test(path));
  expect(built).toEqual(expect.arrayContaining(["dist/report.html", "dist/play.html"]));
  expect(built.filter((path) => readFileSync(join(ROOT, path)).includes(ROOT))).toEqual([]);
});

it("unpacks to less than 25 MB in fewer than 1,100 files", () => {
  expect(paths.length).toBeLessThan(1_100);
  expect(paths.reduce((sum, path) => sum + statSync(join(ROOT, path)).size, 0)).toBeLessThan(25e6);
});

it("contains no V8 code cache, and no record of the build's inputs", () => {
  expect(paths.filter((path) => /\.cache$|build-record\.json$/.test(path))).toEqual([]);
});

it("contains every example that the documentation mentions", () => {
  const pages = paths.filter((path) => path.endsWith(".md"));
  const mentioned = pages.flatMap((page) => {
    return readFileSync(join(ROOT, page), "utf8").match(/\bexamples\/[\w./-]*\w/g) ?? [];
  });
  expect(mentioned.length).toBeGreaterThan(0);
  const isShipped = (name: string) => paths.some((path) => `${path}/`.startsWith(`${name}/`));
  expect(mentioned.filter((name) => !isShipped(name))).toEqual([]);
});

it("either bundles a package or depends on it, but never both", () => {
  const licenses = readFileSync(join(installed, "dist/THIRD-PARTY-LICENSES.txt"), "utf8");
  const bundled = [...licenses.matchAll(/^(\S+) \d+\.\d+\.\d+ \(/gm)].map(([, name]) => name);
  expect(bundled).toContain("zod");
  const installedToo = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  expect(installedToo.filter((name) => bundled.includes(name))).toEqual([]);
});

it("runs a campaign on a worker thread and explains a claim", () => {
  const trial = (line: string) => node(join(installed, "bin/trial.js"), ...line.split(" "));
  const campaign = trial("campaign healthy --seeds 1..2 --workers 1 --set duration=1s --json");
  expect(JSON.parse(campaign)).toMatchObject({ trials: 2, held: 2 });
  expect(trial("explain C-8")).toMatch(/unclean/i);
});

it("loads every module of the command without any optional peer dependency", () => {
  const { metafile } = buildSync({
    entryPoints: ["entries/main.ts", "entries/worker.ts"].map((path) => join(ROOT, path)),
    ...{ bundle: true, packages: "external", platform: "node", format: "esm", splitting: true },
    ...{ outdir: project, write: false, metafile: true },
  });
  const imports = Object.values(metafile.outputs).flatMap((output) => output.imports);
  expect(imports.filter(({ path }) => path in manifest.peerDependencies)).toEqual([]);
  const trial = (line: string) => node(join(installed, "bin/trial.js"), ...line.split(" "));
  trial("run healthy --seed 1 --set duration=1s --out trial.json --report trial.html");
  expect(trial("replay trial.json")).toContain("PASSED");
});

it("loads the main entries without any optional peer dependency, and shares classes between them", () => {
  const script = `const { ScenarioError } = require("kafka-trial");
    try { require("kafka-trial/testing").expectTrial("healthy", { set: { duration: "x" } }).toHold(); }
    catch (error) { console.log(error instanceof ScenarioError); }`;
  expect(node("-e", script)).toBe("true\n");
});

it.each(ENTRIES)("%s exports the same names to import and require", (entry) => {
  link("fast-check");
  const name = JSON.stringify(`kafka-trial${entry.slice(1)}`);
  const print = (module: string) => `console.log(Object.keys(${module}).sort().join())`;
  const imported = node("--input-type=module", "-e", print(`await import(${name})`));
  expect(imported).toMatch(/\w/);
  expect(node("-e", print(`require(${name})`))).toBe(imported);
});

it.each([
  ["module", "await import"],
  ["commonjs", "require"],
])("uses the build of fast-check that a %s program has loaded", (type, load) => {
  link("fast-check");
  const script = `const [fc, { faultPlans }] = [${load}("fast-check"), ${load}("kafka-trial/fast-check")];
    console.log(faultPlans() instanceof fc.Arbitrary);`;
  expect(node(`--input-type=${type}`, "-e", script)).toBe("true\n");
});

it("has complete declarations, with every name that the manual of 1.3.0 lists", () => {
  link("fast-check", "@types/node");
  const files = ["mts", "cts"].map((extension) => {
    const file = join(project, `exports.${extension}`);
    cpSync(join(ROOT, "lab/compatibility/manual/exports.ts"), file);
    return file;
  });
  const declarations = ENTRIES.map((entry) => join(installed, manifest.exports[entry].types));
  const options = "--noEmit --strict --module nodenext --target es2023 --types node".split(" ");
  const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
  try {
    node(compiler, ...options, ...files, ...declarations);
  } catch (error) {
    expect.fail(String((error as { stdout: string }).stdout));
  }
});

it("contains the properties, which compile in a strict project like the manual's examples", () => {
  link("fast-check", "vitest", "kafkajs", "@types/node");
  const samples = paths.filter((path) => /^(properties\/.*|examples\/[^/]+)\.ts$/.test(path));
  expect(samples).toContain("properties/commands.property.slow.test.ts");
  for (const path of samples) cpSync(join(installed, path), join(project, "pasted", path));
  const released = join(ROOT, "lab/compatibility/manual/programs");
  cpSync(released, join(project, "pasted/released"), { recursive: true });
  samples.push(...readdirSync(released).map((name) => join("released", name)));
  writeFileSync(join(project, "pasted/package.json"), '{ "type": "module" }');
  const options = "--noEmit --strict --skipLibCheck --module nodenext --target es2023 --types node";
  const compiler = join(ROOT, "node_modules/typescript/bin/tsc");
  try {
    node(compiler, ...options.split(" "), ...samples.map((path) => join("pasted", path)));
  } catch (error) {
    expect.fail(String((error as { stdout: string }).stdout));
  }
});

it.each(["forks", "vmThreads"])("runs in the realm of a test in Vitest's pool %s", (pool) => {
  link("vitest");
  writeFileSync(
    join(project, "realm.test.mjs"),
    `import { Simulation } from "kafka-trial/sim";
    test("realm", () => expect(Simulation).toBeInstanceOf(Function));`,
  );
  const vitest = join(ROOT, "node_modules/vitest/vitest.mjs");
  expect(node(vitest, "run", "realm.test", "--globals", "--pool", pool)).toContain("1 passed");
});
