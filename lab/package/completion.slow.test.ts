/**
 * Tests `trial completion`. The bash script is executed, and the others are checked for the same
 * names.
 */
import { execFileSync } from "node:child_process";
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["trial ca", "campaign"],
  ["trial run jepsen", "jepsen-2013 jepsen-2013-safe"],
  ["trial run --se", "--seed --set"],
  ["trial run swarm --variant no-trunc", "no-truncation"],
  ["trial run swarm --config ser", ""],
  ["trial run --fail-on k", "known-bug"],
  ["trial list go", "goals"],
])("bash: %s", async (line, expected) => {
  const { out } = await folder.trial("completion", "bash");
  const words = `COMP_WORDS=(${line}); COMP_CWORD=$((\${#COMP_WORDS[@]} - 1))`;
  const script = `${out}\n${words}; _trial; echo "\${COMPREPLY[*]}"`;
  expect(execFileSync("bash", ["-c", script], { encoding: "utf8" })).toBe(`${expected}\n`);
});

test.each(["zsh", "fish"])("%s has commands, described options, and names", async (shell) => {
  const { code, out } = await folder.trial("completion", shell);
  expect(code).toBe(0);
  for (const word of [
    "campaign",
    "resume",
    "continue an interrupted campaign",
    "jepsen-2013-safe",
  ]) {
    expect(out).toContain(word);
  }
});

test("an unknown shell exits with 64", async () => {
  const { code, err } = await folder.trial("completion", "bsh");
  expect({ code, err }).toEqual({
    code: 64,
    err: 'error: no completion for "bsh". Did you mean "bash"?\n',
  });
});
