import { expect, test } from "vitest";
import { compare, entryOf } from "./entries.ts";

const result = { fingerprint: "aa", outcome: { lost: 0 }, goals: new Set(["election"]) };
const stored = entryOf("core/healthy:1", result);
const onJdk = (jdk) => ({ ...entryOf("services/jvm", result), host: { jdk } });

test("equal results pass, in any order of their fields", () => {
  const reordered = entryOf(stored.trial, Object.fromEntries(Object.entries(result).reverse()));
  expect(compare([stored, onJdk("17")], [onJdk("17"), reordered])).toEqual({
    exitCode: 0,
    lines: ["2 unchanged, 0 different, 0 not compared"],
  });
});

test.each([
  [{ outcome: { lost: 1 } }, "outcome"],
  [{ goals: new Set() }, "goals"],
  [{ outcome: undefined, notes: [] }, "outcome, notes"],
  [{ fingerprint: "bb" }, "fingerprint (fingerprint aa, now bb)"],
])("the change %o is reported as %s", (change, fields) => {
  const { exitCode, lines } = compare([stored], [entryOf(stored.trial, { ...result, ...change })]);
  expect(exitCode).toBe(1);
  expect(lines[0]).toBe(`core/healthy:1 differs: ${fields}`);
});

test("a missing entry, an extra entry and a trial that throws are differences", () => {
  expect(compare([], [onJdk("17")]).exitCode).toBe(1);
  expect(compare([onJdk("17")], []).exitCode).toBe(1);
  expect(compare([stored], [{ trial: stored.trial, error: "crashed" }]).exitCode).toBe(1);
});

test("an entry from another host neither passes nor hides a difference", () => {
  const { exitCode, lines } = compare([onJdk("17")], [onJdk("21")]);
  expect(exitCode).toBe(2);
  expect(lines[0]).toContain('recorded with jdk "17", but this host has "21"');
  expect(compare([onJdk("17"), stored], [onJdk("21")]).exitCode).toBe(1);
});
