import { expect, it } from "vitest";
import { edited, stepsOf } from "./guide-steps.ts";

const block = (language: string, text: string) => `\n\n\`\`\`${language}\n${text}\n\`\`\``;

it("reads files, edits, commands, exit codes and output in order", () => {
  const guide = [
    `Save this as \`a.js\`:${block("js", "one")}`,
    `Change it in\n\`a.js\`:${block("diff", "-one\n+two")}`,
    `<!-- exit 1 -->${block("sh", "ls \\\n  -l\nnode a.js")}${block("text", "failed")}`,
  ].join("\n\n");
  expect(stepsOf(guide)).toEqual([
    { kind: "write", path: "a.js", text: "one\n" },
    { kind: "edit", path: "a.js", text: "-one\n+two\n" },
    { kind: "command", line: "ls \\\n  -l", exitCode: 0 },
    { kind: "command", line: "node a.js", exitCode: 1, shown: "failed\n" },
  ]);
});

it.each([
  ["another name for the shell", block("bash", "ls")],
  ["no language", block("", "ls")],
  ["output without a command", `${block("sh", "ls")}\n\nOr else:${block("text", "ls -l")}`],
  ["a second output", `${block("sh", "ls")}${block("text", "a")}${block("text", "b")}`],
  ["a file without a name", `For example:${block("yaml", "a: 1")}`],
  ["indentation", "- Run:\n\n  ```sh\n  ls\n  ```"],
  ["no end", "```sh\nls\n"],
])("rejects a block with %s", (_, guide) => {
  expect(() => stepsOf(guide)).toThrow(/block/);
});

it("applies a diff to whole lines that occur once", () => {
  expect(edited("a\nb\nab\n", " a\n-b\n+c\n")).toBe("a\nc\nab\n");
  expect(() => edited("ab\n", "-b\n")).toThrow("0 times");
  expect(() => edited("a\nb\na\n", "-a\n")).toThrow("2 times");
});
