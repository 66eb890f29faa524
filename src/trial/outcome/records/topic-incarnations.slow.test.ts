/** Tests deleted topics in the history: which incarnation an op belongs to, and how it is checked. */
import { describe, expect, test } from "vitest";
import { checkHistory } from "../../../checks/checkers/index.ts";
import type { Op } from "../../../observe/history/history.ts";
import { resolveScenario } from "../../../scenario/scenario.ts";
import { parseScenarioFile } from "../../../scenario/scenario-file.ts";
import { type Observation, Observers } from "../../../sim/index.ts";
import { runTrial } from "../../trial.ts";
import { TopicIncarnations, topicOfKey } from "./topic-incarnations.ts";

const RECREATED = `
name: t
description: A topic under load is deleted and created again.
timeouts: fast
duration: 20s
topics:
  - name: orders
    partitions: 2
producers:
  - rate: 40
consumers:
  - count: 1
admin:
  - { at: 8s, delete-topic: orders }
  - { at: 10s, create-topic: orders, partitions: 2 }
cluster:
  config:
    auto.create.topics.enable: AUTO
`;

function recreated(auto: boolean) {
  const text = RECREATED.replace("AUTO", String(auto));
  const scenario = resolveScenario(parseScenarioFile(text, "t.yaml"), "1");
  return runTrial({ scenario, seed: "1" });
}

/** Offsets at which values were polled, by key. */
function polled(history: readonly Op[]): Map<string, number[]> {
  const offsets = new Map<string, number[]>();
  for (const { type, value } of history) {
    for (const part of value) {
      if (part.f !== "poll" || type !== "ok") continue;
      for (const { key, offset } of part.records) {
        const known = offsets.get(key);
        if (known === undefined) offsets.set(key, [offset]);
        else known.push(offset);
      }
    }
  }
  return offsets;
}

test("a key identifies its topic in every incarnation", () => {
  expect(["orders-0", "orders@2-0", "a-b-12"].map(topicOfKey)).toEqual(["orders", "orders", "a-b"]);
});

test("a key identifies the incarnation if a topic with that name was deleted", () => {
  const observers = new Observers();
  const incarnations = new TopicIncarnations(observers);
  const leads = (topic: string, topicId: string, at: number) => {
    const o = { kind: "BecameLeader", broker: 1, topic, partition: 0, topicId };
    observers.emit(o as unknown as Observation, 1, at);
  };
  leads("orders", "A", 10);
  leads("payments", "P", 11);
  expect(incarnations.incarnationOf("orders-0")).toBe(null);
  const deletion = { kind: "TopicDeletionStarted", broker: 1, topic: "orders" };
  observers.emit(deletion as unknown as Observation, 1, 15);
  expect(incarnations.incarnationOf("orders-0")).toEqual({ from: 10, until: null });
  leads("orders", "B", 20);
  expect(incarnations.incarnationOf("orders-0")).toEqual({ from: 10, until: 19 });
  expect(incarnations.incarnationOf("orders@2-0")).toEqual({ from: 20, until: null });
  expect(incarnations.incarnationOf("payments-0")).toBe(null);
  // The controller died before it could report the deletion.
  leads("payments", "Q", 30);
  expect(incarnations.incarnationOf("payments-0")).toEqual({ from: 11, until: 29 });
});

describe("a topic that is deleted and created again [CTL-76, C-28]", () => {
  test.each([true, false])("is checked as two topics; auto.create.topics.enable=%s", (auto) => {
    const { verdict, history } = recreated(auto);
    expect(verdict).toBe("held");
    const offsets = polled(history);
    // An automatically created topic has one partition.
    const second = auto ? ["orders@2-0"] : ["orders@2-0", "orders@2-1"];
    expect([...offsets.keys()].sort()).toEqual(["orders-0", "orders-1", ...second]);
    for (const list of offsets.values()) expect(Math.min(...list)).toBe(0);
    history.forEach(({ index }, at) => {
      expect(index).toBe(at);
    });
    const deletions = history.filter(({ f }) => f === "delete-topic");
    expect(deletions.map(({ type }) => type)).toEqual(["invoke", "ok"]);
    expect(deletions[0]?.keys).toEqual(["orders-0", "orders-1"]);
  });

  test("checking the history alone gives the same result as the trial", () => {
    const { history } = recreated(false);
    expect(checkHistory(history, { subVia: ["assign"] }).valid).toBe(true);
    const merged = history.map((op) => ({
      ...op,
      value: op.value.map((part) =>
        part.f === "send"
          ? { ...part, key: part.key.replace("@2", "") }
          : {
              ...part,
              records: part.records.map((one) => ({ ...one, key: one.key.replace("@2", "") })),
            },
      ),
    }));
    expect(checkHistory(merged, { subVia: ["assign"] }).valid).toBe(false);
  });

  test("a loss in the second incarnation is found", () => {
    const { history } = recreated(false);
    const lost = history.findLast(({ type, f }) => type === "ok" && f === "send")?.value[0];
    const value = lost?.f === "send" ? lost.value : "";
    const without = history.map((op) => ({
      ...op,
      value: op.value.map((part) =>
        part.f === "poll"
          ? { ...part, records: part.records.filter((one) => one.value !== value) }
          : part,
      ),
    }));
    const { anomalies } = checkHistory(without, { subVia: ["assign"] });
    expect(anomalies.map(({ name }) => name)).toContain("unseen");
  });
});
