import { expect, test } from "vitest";
import { ErrorCode } from "../../../protocol/errors.ts";
import { Completion, type Flow, type ProcessContext, SECOND, World } from "../../../sim/index.ts";
import { AutomaticCreation, defaultTopic } from "./automatic-creation.ts";
import type { TopicCreation } from "./control-plane.ts";

test("with KRaft, a client gets UNKNOWN_TOPIC_OR_PARTITION without waiting for the controller [CTL-77]", () => {
  const world = new World({ seed: "creation" });
  const node = world.addNode({ name: "b1", group: "broker", factory: () => ({}) });
  world.start(node);
  const context = node.context as ProcessContext;
  const forwarded: string[] = [];
  const responded = new Completion<void>();
  const creator: TopicCreation = {
    isForwarded: true,
    *create({ topics }) {
      forwarded.push(...topics.map(({ name }) => name));
      yield* responded.wait();
      return { topics: [] };
    },
  };
  const creation = new AutomaticCreation(context, creator);
  const request = (...names: string[]): number[] => {
    const codes: number[] = [];
    function* create(): Flow<void> {
      codes.push(...(yield* creation.create(names.map(defaultTopic))).values());
    }
    context.enter(() => context.spawn("request", create()));
    world.runUntil(world.now + SECOND);
    return codes;
  };
  const { UNKNOWN_TOPIC_OR_PARTITION: UNKNOWN, INVALID_TOPIC_EXCEPTION: INVALID } = ErrorCode;
  expect(request("a", "b c")).toEqual([UNKNOWN, INVALID]);
  expect(request("a", "d")).toEqual([UNKNOWN, UNKNOWN]);
  expect(forwarded).toEqual(["a", "d"]);
  context.enter(() => responded.resolve());
  world.runUntil(world.now + SECOND);
  request("a");
  expect(forwarded).toEqual(["a", "d", "a"]);
});
