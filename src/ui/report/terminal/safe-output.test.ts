/** Tests that user text cannot control a terminal or GitHub's runner. */
import { expect, test } from "vitest";
import { COMMAND, ESCAPE, leaving } from "./safe-output.ts";
import { paint } from "./text.ts";

test("control characters in user text are made visible, while our own colors still work", () => {
  const colors = paint(true);
  const description = "\x1b]0;title\x07 and \x1b[31mred\x9b2J";
  const line = `${colors.bold(`${colors.green("HELD")} ${description}`)}\t${description}\r\n`;
  const shown = "\\u001b]0;title\\u0007 and \\u001b[31mred\\u009b2J";
  expect(leaving(line)).toBe(`\x1b[1m\x1b[32mHELD\x1b[39m ${shown}\x1b[22m\t${shown}\r\n`);
  expect(leaving(`${ESCAPE}[K`)).toBe("\x1b[K");
});

test("user text cannot issue workflow commands, but we can", () => {
  const text = "  ::add-mask::secret\n##[error]x\na ::notice::b\n";
  expect(leaving(text)).toBe(text);
  expect(leaving(text, true)).toBe("  :\u200b:add-mask::secret\n#\u200b#[error]x\na ::notice::b\n");
  expect(leaving(`${COMMAND}::error::x\n`, true)).toBe("::error::x\n");
});
