/**
 * What worked with build 3677d361 works: its commands with their exit codes and the fields of their JSON, its
 * scenario files, failure files and journals, and programs that were written against its library. So do the commands
 * and flags of 8caa64f1, 9590d62a, 5d95ce3b and c6742e60. The stored files were made with those builds,
 * and are not to be changed.
 */

import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../entries/command-extensions.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import { buildProgram } from "../../src/cli/cli.ts";
import { flagsOf } from "./flags.ts";
import library from "./programs/library.ts";
import testing from "./programs/testing.ts";
import { missingFrom, type Shape, shapeOf } from "./shape.ts";

const HERE = import.meta.dirname;
const RELEASES = ["8caa64f1", "9590d62a", "5d95ce3b", "c6742e60"];

let folder: TestFolder;
beforeEach(() => {
  folder = new TestFolder();
  for (const name of ["scenarios", "files", ...RELEASES]) {
    cpSync(join(HERE, name), join(folder.path, name), { recursive: true });
  }
});
afterEach(() => folder.remove());

/** `0 trial run x.yaml --json`, and below it `path=type|type` for each path of the object. */
const COMMANDS = ["commands.txt", ...RELEASES.map((release) => `${release}/commands.txt`)]
  .flatMap((file) => readFileSync(join(HERE, file), "utf8").trim().split("\n\n"))
  .map((block) => {
    const [first = "", ...rest] = block.split("\n");
    const [, code = "", line = ""] = /^(\d+) trial (.*)$/.exec(first) ?? [];
    const paths = rest.join(" ").split(" ");
    const shape: Shape = Object.fromEntries(
      paths.flatMap((text) => {
        const [path = "", types = ""] = text.split("=");
        return text === "" ? [] : [[path === "." ? "" : path, types.split("|")]];
      }),
    );
    return { line, code: Number(code), shape };
  });

test.each(COMMANDS)("trial $line: $code", async ({ line, code, shape }) => {
  const { out, err, ...ended } = await folder.trial(...line.split(" "));
  expect(ended.code, (out + err).slice(-1000)).toBe(code);
  if (Object.keys(shape).length === 0) expect((out + err).length).toBeGreaterThan(10);
  else expect(missingFrom(shapeOf(JSON.parse(out)), shape)).toEqual([]);
});

test.each(RELEASES)("every command and flag of %s still exists", (release) => {
  const current = flagsOf(buildProgram({ extensions: COMMAND_EXTENSIONS }, () => {}));
  const released = readFileSync(join(HERE, release, "flags.txt"), "utf8")
    .trim()
    .split("\n");
  expect(released.filter((flag) => !current.includes(flag))).toEqual([]);
});

test("a journal goes on", async () => {
  mkdirSync(join(folder.path, "store/campaigns"), { recursive: true });
  cpSync(join(HERE, "files/journal.ndjson"), join(folder.path, "store/campaigns/1.ndjson"));
  const { code, out } = await folder.trial("campaign", "--resume", "--workers", "0", "--json");
  expect({ code, ...JSON.parse(out) }).toMatchObject({ code: 0, trials: 6, held: 6 });
});

test.each([
  ["kafka-trial", library],
  ["kafka-trial/testing", testing],
])("a program with %s", (_, main) => {
  main();
});
