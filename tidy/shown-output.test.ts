/** Excerpts of a command's output are matched in order, and can be updated from new output. */
import { expect, test } from "vitest";
import { missingLine, rewritten, shownIn } from "./shown-output.ts";

const document = `Text.

\`\`\`sh
npx --no -- trial run a --seed 1
\`\`\`

\`\`\`text
HELD  seed 1
  lost      3
...
  down      for 2s
\`\`\`
`;

test("an excerpt matches if its parts are printed in order", () => {
  const [{ command, text } = { command: "", text: "" }] = shownIn(document);
  expect(command).toBe("npx --no -- trial run a --seed 1");
  const printed = "HELD  seed 1\n  lost      3\n  more\n  down      for 2s\n";
  expect(missingLine(text, printed)).toBeNull();
  expect(missingLine(text, printed.replace("3", "4"))).toBe("  lost      3");
  expect(missingLine(text, "  down      for 2s\nHELD  seed 1\n  lost      3")).toBe(
    "  down      for 2s",
  );
});

test("rewriting replaces each part with the same number of new lines", () => {
  const printed = "HELD  seed 1\n  lost      4\n  more\n  x\n  down      for 9s\n  rest\n";
  const now = rewritten(document, new Map([["npx --no -- trial run a --seed 1", printed]]));
  expect(shownIn(now)[0]?.text).toBe("HELD  seed 1\n  lost      4\n...\n  down      for 9s\n");
});
