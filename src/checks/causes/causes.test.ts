import { readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import { expect, it } from "vitest";
import { effectsOf } from "../../faults/plan.ts";
import { Observers } from "../../sim/index.ts";
import { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import { bugsOf } from "../waivers/description.ts";
import { Waivers } from "../waivers/waivers.ts";
import { CAUSES } from "./index.ts";

it("lists each cause once, under the name of its file", () => {
  const files = readdirSync(import.meta.dirname, { recursive: true })
    .filter((path) => ![".", "shared"].includes(dirname(path)) && !path.endsWith(".test.ts"))
    .map((path) => basename(path, ".ts"));
  expect(CAUSES.map(({ name }) => name).sort()).toEqual(files.sort());
});

it("gives each bug one name, and each name one bug", () => {
  const bugs = CAUSES.flatMap(bugsOf);
  for (const [name, bug] of bugs) {
    expect(bugs.filter(([other, entry]) => (other === name) !== (entry === bug))).toEqual([]);
  }
});

it("reads nothing at the start that can change during a trial", () => {
  const read = new Set();
  const facts = new Proxy({}, { get: (_, name) => void read.add(name) });
  const observers = new Observers();
  new Waivers(observers, facts, new KafkaShadow(observers), effectsOf);
  expect([...read].sort()).toEqual([
    "clientLibrary",
    "groupLimit",
    "streams",
    "unserved",
    "writeLimits",
  ]);
});
