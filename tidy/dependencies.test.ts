/** Every package that users must install has an owner, so that none is added unnoticed or stays unused. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, test } from "vitest";

const ROOT = join(import.meta.dirname, "..");
const read = (path) => readFileSync(join(ROOT, path), "utf8");

const OWNERS = {
  "src/campaign/files": ["acorn", "enhanced-resolve", "esbuild", "tsx"],
  "src/campaign/workers": ["piscina", "bullmq", "ioredis"],
  "extensions/services": [
    ...["avsc", "protobufjs", "fengari", "msgpackr"],
    ...["readable-stream", "sucrase", "undici", "web-streams-polyfill"],
  ],
};

/** tsx loads esbuild. We pin it, because `compiled-module.ts` depends on the form of its output. */
const INDIRECT = ["esbuild"];

test("each dependency has one owner", () => {
  const { dependencies } = JSON.parse(read("package.json"));
  expect(Object.values(OWNERS).flat().sort()).toEqual(Object.keys(dependencies).sort());
});

test.each(Object.entries(OWNERS))("%s uses its dependencies", (folder, names) => {
  const paths = globSync(`${folder}/**/*.ts`, {
    cwd: ROOT,
    ignore: ["**/*.test.ts", "**/testing"],
  });
  const text = paths.map(read).join("\n");
  const unused = names.filter((name) => !new RegExp(`"${name}["/]`).test(text));
  expect(unused.filter((name) => !INDIRECT.includes(name))).toEqual([]);
});
