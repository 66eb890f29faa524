import { expect, it } from "vitest";
import { runStory } from "./story.ts";

/** Removing a follower bumps the leader epoch without changing the leader. */
function readAgain(cluster: string): readonly string[] {
  const topics = ["__transaction_state", "__consumer_offsets"];
  const { text } = runStory(
    [
      `cluster brokers=3 ${cluster} offsets.topic.num.partitions=1 transaction.state.log.num.partitions=1`,
      ...topics.map((topic) => `topic ${topic} replicas=1,2,3 cleanup.policy=compact`),
      "run 1s",
      "----",
      "",
      ...topics.flatMap((topic) => [`reassign ${topic} 1,2`, "run 3s telling coordinators"]),
      "----",
      "",
    ].join("\n"),
  );
  return text.split("\n").filter((line) => line.includes(" loads "));
}

it("with KRaft, a transaction coordinator reloads its partition in each leader epoch [MET-8, REP-22]", () => {
  expect(readAgain("controllers=1")).toEqual(["b1 loads __transaction_state-0 in epoch 1"]);
  expect(readAgain("zookeeper=1")).toEqual([]);
});
