import { afterAll, expect, test } from "vitest";
import { TestFolder } from "../../../src/cli/testing/captured.ts";
import { SETTINGS_FILES_CLI } from "../../settings-files/cli/extension.ts";
import { assemble } from "../reading/assemble.ts";
import { readInputs } from "./audit-inputs.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

test.each([
  [[1, 2, 3], "a a b", ["a", "a", undefined]],
  [[30, 0, 7], "a b a", [undefined, "a", "a"]],
  [[1, 2, 3], "a b c", [undefined, undefined, undefined]],
])("beside a scenario, the brokers %j keep the hosts %s", async (ids, hosts, machines) => {
  folder.write("a.yaml", "topics: [{ name: orders }]\nproducers: [{ rate: 5 }]");
  const config = hosts.split(" ").map((host, i) => {
    folder.write(`${i}.properties`, `broker.id=${ids[i]}\nlisteners=PLAINTEXT://${host}:909${i}`);
    return `${i}.properties`;
  });
  const io = { cwd: folder.path, extensions: [SETTINGS_FILES_CLI] };
  const { readings } = await readInputs(["a.yaml"], { config }, [], io);
  const { brokers } = assemble(readings, { overrides: [] });
  expect(brokers.map(({ machine }) => machine)).toEqual(machines);
});
