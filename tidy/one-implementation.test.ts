/** A backend derives steps for the invariants. It never evaluates one itself. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { SOURCE_FOLDERS } from "../scripts/subjects.ts";
import { withSlashes } from "../src/campaign/files/paths.ts";
import { INVARIANTS } from "../src/checks/invariants/index.ts";

const ROOT = join(import.meta.dirname, "..");
const SOURCES = SOURCE_FOLDERS.flatMap((folder) =>
  readdirSync(join(ROOT, folder), { recursive: true }).map((path) => join(folder, path)),
)
  .map(withSlashes)
  .filter((path) => path.endsWith(".ts") && !/\.test\.ts$|\/testing\//.test(path))
  .map((path) => ({ path, text: readFileSync(join(ROOT, path), "utf8") }));

const namesIn = (text, pattern) =>
  [...text.matchAll(pattern)]
    .map(([, name]) => name)
    .filter((name) => Object.hasOwn(INVARIANTS, name));

it("no two files define the same invariant", () => {
  const defined = SOURCES.filter(({ path }) => path.startsWith("src/checks/invariants/")).flatMap(
    ({ text }) => namesIn(text, /^ {4}(\w+): (?:\{|stepRule\()$/gm),
  );
  expect(defined.sort()).toEqual(Object.keys(INVARIANTS).sort());
});

it("a check's name is compared through isCheck, which rejects a misspelling", () => {
  const direct = SOURCES.filter(
    ({ path, text }) =>
      /^src\/(checks|cluster|trial|analysis)\//.test(path) && /\bcheck [!=]== "/.test(text),
  );
  expect(direct.map(({ path }) => path)).toEqual([]);
});

it("no backend names an invariant or reads its description, which a finding needs", () => {
  const backends = SOURCES.filter(
    ({ path }) =>
      /^(extensions\/(real-kafka|runtime|services)|src\/(cluster|stories))\//.test(path) &&
      !path.includes("/cli/") &&
      // This file only lists what real Kafka does and does not show.
      path !== "extensions/real-kafka/checks/unobservable.ts",
  );
  const copies = backends.flatMap(({ path, text }) =>
    [
      ...namesIn(text, /(?<!excusedAs: )["'`](\w+)["'`]/g),
      ...(text.match(/\bINVARIANTS\[|\bnew Check\(/g) ?? []),
    ].map((name) => `${path}: ${name}`),
  );
  expect(copies).toEqual([]);
});
