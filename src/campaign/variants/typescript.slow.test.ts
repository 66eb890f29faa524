/** A variant means what it means when tsx runs it as an ES module. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { subset } from "../../util/testing/samples.ts";
import { loadVariant } from "./load-variant.ts";
import { MISSPELLED, VALID, writeProject } from "./testing/awkward-files.ts";

const require = createRequire(import.meta.url);
const scratch = mkdtempSync(join(tmpdir(), "trial-typescript-"));
afterAll(() => rmSync(scratch, { recursive: true }));

const write = (project) => writeProject(mkdtempSync(join(scratch, "project ")), project);

function underTsx(path) {
  const print = 'import main from "./main.ts"; console.log(JSON.stringify(main.joinIsr()));';
  const flags = ["--import", pathToFileURL(require.resolve("tsx")).href, "--input-type=module"];
  return spawnSync(process.execPath, [...flags, "-e", print], {
    cwd: dirname(path),
    encoding: "utf8",
  });
}

it.each(Object.entries(VALID))("loads %s", (_, project) => {
  expect(() => loadVariant(write(project)).variant.joinIsr()).not.toThrow();
});

// Each start of tsx takes a third of a second.
it.each(subset(Object.entries(VALID), (_, i) => i % 6 === 0))(
  "computes the same value as tsx: %s",
  (_, project) => {
    const path = write(project);
    const { status, stdout, stderr } = underTsx(path);
    expect(status, stderr).toBe(0);
    expect(JSON.stringify(loadVariant(path).variant.joinIsr())).toBe(stdout.trim());
  },
);

it.each([
  ["little-endian", "unusual names", (bytes) => bytes],
  ["big-endian", "import attributes", (bytes) => bytes.swap16()],
  ["little-endian", "sloppy CommonJS", (bytes) => bytes],
])("reads files in %s UTF-16 as it reads them in UTF-8: %s", (_, name, ordered) => {
  const plain = loadVariant(write(VALID[name]));
  const path = write(VALID[name]);
  for (const file of ["main.ts", ...Object.keys(VALID[name][1])]) {
    const own = join(dirname(path), file);
    writeFileSync(own, ordered(Buffer.from(`\ufeff${readFileSync(own, "utf8")}`, "utf16le")));
  }
  const { variant, digest } = loadVariant(path);
  expect([variant.joinIsr(), digest]).toEqual([plain.variant.joinIsr(), plain.digest]);
});

it("names the encoding of a file in UTF-16 without a byte order mark", () => {
  const path = write(["const value = 5;"]);
  writeFileSync(path, readFileSync(path, "utf8"), "utf16le");
  expect(() => loadVariant(path)).toThrow(/main\.ts:1: .*UTF-16.* Save the file as UTF-8/);
});

const ASKED_OF_TSX = subset(Object.keys(MISSPELLED), (_, i) => i % 6 === 0);

it.each(Object.entries(MISSPELLED))("rejects a missing %s, as tsx does", (name, project) => {
  const path = write(project);
  if (ASKED_OF_TSX.includes(name))
    expect(underTsx(path).stderr).toMatch(/does not provide an export|Named export .* not found/);
  expect(() => loadVariant(path)).toThrow(/does not export/);
});

it.each([
  ['import { runTrial } from "kafka-trial";\nconst value = runTrial;', /only defineVariant/],
  ['import { max } from "node:os";\nconst value = () => max;', /node:os does not export max/],
  ["\nconst value = await 1;", /Top-level await/],
  ["\nconst value = ;", /Unexpected/],
  ["type A = 1;\nthrow new Error('mine');", /mine/],
])("names the line of the error in %j", (text, message) => {
  const load = () => loadVariant(write([`// A comment.\n\n${text}`]));
  expect(load).toThrow(message);
  expect(load).toThrow(/^[^\n]*main\.ts:4: [^\n]*$/);
});

it.each(["{ max }", "max"])("rejects reading %s too early in a cycle", (clause) => {
  const path = write([
    'import { value } from "./index";',
    {
      "index.ts": 'export * from "./a"; export * from "./b"; export default 5;',
      "a.ts": `import ${clause} from "./index"; export const value = max;`,
      "b.ts": "export const max = 5;",
    },
  ]);
  expect(() => loadVariant(path)).toThrow(/before initialization/);
});

it("leaves the hooks of the surrounding program in place", () => {
  const unregister = require("tsx/cjs/api").register();
  const state = () => [
    Object.getOwnPropertyDescriptors(require.extensions),
    process.env.TSX_TSCONFIG_PATH,
  ];
  try {
    const before = state();
    loadVariant(write(VALID.namespace));
    expect(state()).toEqual(before);
  } finally {
    unregister();
  }
});

describe("a variant that 1.1.0 ran", () => {
  const main = 'import { value } from "./a";';
  const five = "export const value: number = 5; export type T = 1;";

  // The digests are those that 1.1.0 computes.
  it.each([
    [
      "a re-exported type",
      "5986172068772e2e",
      { "a.ts": 'export { value, T } from "./b";', "b.ts": five },
    ],
    ["types in JavaScript", "6e759bf697762628", { "a.js": five }],
    ["a file without an extension", "6e759bf697762628", { a: five }],
    [
      "a broken tsconfig.json",
      "6e759bf697762628",
      { "a.ts": five, "tsconfig.json": '{ "extends": "absent" }' },
    ],
    [
      "an unused import",
      "af280a10d85d64d1",
      {
        "a.js": 'import { n } from "./c"; import "./d"; export * from "./b";',
        "b.ts": five,
        "c.js": "export let n;",
        "d.js": "",
      },
    ],
    [
      "verbatimModuleSyntax",
      "a98e8efe1130f8e6",
      {
        "a.ts": 'import { type T } from "./b"; export const value = 5;',
        "b.ts": five,
        "tsconfig.json": '{ "compilerOptions": { "verbatimModuleSyntax": true } }',
      },
    ],
    [
      "both import and module.exports",
      "064cb59d82215361",
      { "a.ts": 'import * as b from "./b"; module.exports = { ...b };', "b.ts": five },
    ],
  ])("keeps its result and digest with %s", (_, digest, files) => {
    const loaded = loadVariant(write([main, files]));
    expect([loaded.variant.joinIsr(), loaded.digest]).toEqual([5, digest]);
  });

  it.each([
    { "a.ts": "export const other = 1; exports.value = 5;" },
    {
      "a.ts": 'import { type T } from "./b"; export const value = 5;',
      "b.d.ts": "export type T = 1;",
      "tsconfig.json": '{ "compilerOptions": { "verbatimModuleSyntax": true } }',
    },
  ])("keeps its result with %j, which tsx does not run", (files) => {
    expect(loadVariant(write([main, files])).variant.joinIsr()).toBe(5);
  });

  it.each([
    [
      'several "export *" in a.ts have value',
      {
        "a.ts": 'export * from "./b"; export * from "./c";',
        "b.ts": five,
        "c.ts": "export const value = 6;",
      },
    ],
    [
      "the default import of ./b.cjs",
      {
        "a.ts": 'import b from "./b.cjs"; export const value = b;',
        "b.cjs": "exports.__esModule = true; exports.default = 5;",
      },
    ],
  ])("is rejected if its meaning is ambiguous: %s", (words, files) => {
    expect(() => loadVariant(write([main, files]))).toThrow(words);
  });

  it.each(["b", "c"])("may settle a conflict of two export * by naming the value of %s", (file) => {
    const files = {
      "a.ts": `export * from "./b"; export * from "./c"; export { value } from "./${file}";`,
      "b.ts": five,
      "c.ts": "export const value = 6;",
    };
    expect(loadVariant(write([main, files])).variant.joinIsr()).toBe(file === "b" ? 5 : 6);
  });

  it.skipIf(process.platform === "win32")("loads from a folder with a question mark", () => {
    const path = writeProject(join(scratch, "safe?"), ["const value: number = 5;"]);
    expect(loadVariant(path).variant.joinIsr()).toBe(5);
  });
});
