/** Tests that bad input to `trial serve` exits with 64 and one message. */
import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  ["serve --port 0,0,0,0", "--port 0,0,0,0: more ports than brokers (3)"],
  ["serve --port 0 --sasl-port 0", "--sasl-port: needs at least one --user"],
  ["serve --port 0 --control-port 70000", "port 70000: expected at most 65535"],
])("trial %s", async (line, message) => {
  const { code, out, err } = await folder.trial(...line.split(" "));
  expect({ code, out }).toEqual({ code: 64, out: "" });
  const expected = `error: ${message}`;
  expect(err.slice(0, expected.length)).toBe(expected);
});
