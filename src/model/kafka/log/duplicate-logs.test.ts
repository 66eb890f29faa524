/** Kafka 3.9.2 refuses to start in the first case. With KRaft, `LogManager.loadLog` sets stray logs aside first. */
import { expect, it } from "vitest";
import { LogDirectory } from "./log-directory.ts";
import { LogWorld } from "./testing/log-world.ts";

function restartedWithCopy(): LogWorld {
  const broker = new LogWorld({}, { "log.dirs": "data1,data2" });
  new LogDirectory(broker.node.disk, "data2").create("t", 0, "recreated");
  broker.kill();
  return broker;
}

it("a broker does not start with a partition in two log directories", () => {
  const broker = restartedWithCopy();
  expect(broker.manager.loadDuplicates(() => false)).toBe(false);
  broker.run(1);
  expect(broker.node.running).toBe(false);
});

it.each([
  ["topic-t", "data2/t-0/"],
  ["recreated", "data1/t-0/"],
])("a broker discards the stray copy of %s and loads the other", (stray, kept) => {
  const broker = restartedWithCopy();
  expect(broker.manager.loadDuplicates(({ topicId }) => topicId === stray)).toBe(true);
  expect(broker.log.identity.directory).toBe(kept);
  broker.kill();
  expect(broker.log.identity.directory).toBe(kept);
});
