import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { readProperties, type Terminal } from "./tool.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function read(text: string): Map<string, string> {
  folder.write("client.properties", text);
  return readProperties("client.properties", { cwd: folder.path } as Terminal);
}

test.each([
  ['linger.ms=5\nacks="1"', /client.properties:2: .* Kafka would get "1"/],
  ["\ufeffgroup.id=billing", /client.properties:1: .* Kafka would ignore it/],
])("%j is rejected, because Kafka would read it differently", (text, cause) => {
  expect(() => read(text)).toThrow(cause);
});

test("an ordinary file is read", () => {
  expect(read("# A comment.\nacks = 1\n")).toEqual(new Map([["acks", "1"]]));
});
