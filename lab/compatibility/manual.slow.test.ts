/**
 * What the manual of 1.3.0 shows still works: the commands, flags and exports in the folder `manual`. Its
 * programs are tests of their own. A change that breaks one of these edits it as its upgrade step says.
 */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { COMMAND_EXTENSIONS } from "../../entries/command-extensions.ts";
import * as fastCheck from "../../entries/fast-check.ts";
import * as library from "../../entries/index.ts";
import * as sim from "../../entries/sim.ts";
import { TestFolder } from "../../entries/testing/captured.ts";
import * as testing from "../../entries/testing.ts";
import { buildProgram } from "../../src/cli/cli.ts";
import { flagsOf } from "./flags.ts";
import { missingFrom, type Shape, shapeOf } from "./shape.ts";

const STORED = "0e58c9090";

const read = (name: string) =>
  readFileSync(join(import.meta.dirname, "manual", name), "utf8").trim();

/** A block has an exit code and a command, and then `path=type|type` for each documented field of its JSON. */
const COMMANDS = read("commands.txt")
  .split("\n\n")
  .map((block) => {
    const [first = "", ...rest] = block.split("\n");
    const [, code = "", line = ""] = /^(\d+) trial (.*)$/.exec(first) ?? [];
    const fields = [...rest.join(" ").matchAll(/(\S+)=(\S+)/g)];
    const shape: Shape = Object.fromEntries(
      fields.map(([, path, types]) => [path, types.split("|")]),
    );
    return { line, code: Number(code), shape };
  });

test.each(COMMANDS)("trial $line exits with $code", async ({ line, code, shape }) => {
  const folder = new TestFolder();
  onTestFinished(() => folder.remove());
  cpSync(join(import.meta.dirname, STORED), join(folder.path, STORED), { recursive: true });
  const { out, err, ...ended } = await folder.trial(...line.split(" "));
  expect(ended.code, (out + err).slice(-1000)).toBe(code);
  if (Object.keys(shape).length === 0) expect((out + err).length).toBeGreaterThan(10);
  else expect(missingFrom(shapeOf(JSON.parse(out)), shape)).toEqual([]);
});

test("every command and flag still exists", () => {
  const current = flagsOf(buildProgram({ extensions: COMMAND_EXTENSIONS }, () => {}));
  const released = read("flags.txt").split("\n");
  expect(released.filter((flag) => !current.includes(flag))).toEqual([]);
});

test("every exported value has the same kind", () => {
  const kinds = (module: object) =>
    Object.fromEntries(Object.entries(module).map(([name, value]) => [name, typeof value]));
  expect({
    "kafka-trial": kinds(library),
    "kafka-trial/testing": kinds(testing),
    "kafka-trial/fast-check": kinds(fastCheck),
    "kafka-trial/sim": kinds(sim),
  }).toMatchObject(JSON.parse(read("exports.json")));
});
