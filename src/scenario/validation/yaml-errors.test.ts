/** Tests that errors in pasted YAML name the invisible character at fault. */
import { expect, test } from "vitest";
import { parseScenarioFile } from "../scenario-file.ts";

test.each([
  ["name:\u00a0pasted\ndescription: x", "no-break space"],
  ["```yaml\nname: pasted\n```", "Markdown code fence"],
  ["name: a\ntopics:\n\t- name: b", "indented with a tab"],
  ["name: “a”: b\ndescription: x", "curly quote"],
])("%j", (text, cause) => {
  expect(() => parseScenarioFile(text, "a.yaml")).toThrow(cause);
});

test("excessive alias expansion is rejected", () => {
  const level = (i: number) =>
    `a${i}: &a${i} [${Array(9)
      .fill(`*a${i - 1}`)
      .join(", ")}]`;
  const text = ["a0: &a0 x", ...Array.from({ length: 9 }, (_, i) => level(i + 1))].join("\n");
  expect(() => parseScenarioFile(text, "a.yaml")).toThrow("a.yaml: malformed YAML");
});
