import { expect, it } from "vitest";
import { brokerConfig } from "../model/kafka/config.ts";
import { replacedBy } from "../model/variants/registry.ts";
import { QuorumView } from "../observe/state/quorum-view.ts";
import { SECOND, World } from "../sim/index.ts";
import { Controllers } from "./controllers.ts";

it("the metadata version is written even if the first controller dies before committing it [QCT-11]", () => {
  const world = new World({ seed: "1", checked: true });
  const quorum = new QuorumView(world.observers);
  const { nodes } = new Controllers(world, {
    count: 3,
    config: brokerConfig(),
    replaced: replacedBy(null),
  });
  const elected: number[] = [];
  world.observers.on("ControllerElected", (_fact, id) => {
    elected.push(id);
    // The controller has appended the record, and no other voter has it yet.
    if (elected.length === 1) world.at(world.now + 1, () => world.kill(world.node(id)));
  });
  for (const node of nodes) world.start(node);
  world.runUntil(20 * SECOND);
  expect(elected).toHaveLength(2);
  const records = quorum.committed.flatMap((batch) => batch.records);
  expect(records.filter(({ type }) => type === "FeatureLevel")).toHaveLength(1);
});
