import { describe, expect, it } from "vitest";
import { SECOND, World } from "../../../sim/index.ts";
import { BrokerSettings } from "../broker-settings.ts";
import { brokerConfig } from "../config.ts";
import type { ClusterStore } from "../zookeeper/store.ts";
import { ConfigChangeListener, KnownTopicConfigs } from "./topic-configs.ts";

/** A flow that completes immediately. */
function at<T>(value: T) {
  return { [Symbol.iterator]: () => ({ next: () => ({ done: true, value }) }) };
}

/**
 * Starts a broker with existing `topics`, logs for `loaded`, and a pending notification for topic
 * t.
 */
function started(topics: readonly string[], loaded = topics): KnownTopicConfigs {
  const name = "config_change_0000000001";
  const data = JSON.stringify({ version: 2, entity_path: "topics/t" });
  const store = {
    access: { registerChildHandler() {} },
    children: (path: string) => at(path === "/config/changes" ? [name] : topics),
    topicOverrides: (requested: readonly string[]) => at(requested.map(() => ({}))),
    notifications: (_path: string, fresh: readonly string[]) =>
      at(fresh.map((known) => ({ name: known, data }))),
    deleteChildren: () => at(undefined),
  } as unknown as ClusterStore;
  const settings = new BrokerSettings(1, brokerConfig({}));
  const configs = new KnownTopicConfigs(settings.config);
  const world = new World({ seed: "configs" });
  const factory: Parameters<World["addNode"]>[0]["factory"] = (context) => {
    const listener = new ConfigChangeListener(context, store, configs, settings, () => {});
    context.spawn("start", listener.start(new Set(loaded)));
    return {};
  };
  world.start(world.addNode({ name: "b1", group: "broker", factory }));
  world.runUntil(SECOND);
  return configs;
}

describe("a config change notification [ZK-42]", () => {
  it("from before a topic's deletion does not apply to a new topic with that name", () => {
    expect(started([]).known("t")).toBe(false);
    expect(started(["t"]).known("t")).toBe(true);
  });
});

it("is reread for the first local log of a topic that had none", () => {
  expect(started(["t", "u"], ["u"]).known("t")).toBe(false);
  expect(started(["t", "u"], ["u"]).known("u")).toBe(true);
});
