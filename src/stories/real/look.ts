/** Commands that wait for something to be so, and that show it. */
import { parseDuration } from "../../sim/index.ts";
import { groupSettled, showGroup, showOffsets } from "./members.ts";
import type { StoredRecord } from "./requests.ts";
import { wordOf } from "./requests.ts";
import { formatState, type Stage } from "./stage.ts";
import { NotHere, partitionOf, type Words } from "./words.ts";
import { znodeOf } from "./zookeeper-plane.ts";

/** Beyond what a command says: timers of real servers have other phases than the model's. */
const PATIENCE_MS = 10_000;

export function runCommand(stage: Stage, words: Words): string[] {
  stage.cluster.pass((parseDuration(words.word("a duration")) ?? 0) / 1000);
  return [];
}

export function waitCommand(stage: Stage, words: Words): string[] {
  const what = words.word("what to wait for");
  const details = words.rest();
  const condition = conditionOf(stage, what, details);
  const limit = PATIENCE_MS + words.duration("within", 120_000_000) / 1000;
  stage.cluster.until(`${what} ${details.join(" ")}`, condition, limit);
  return [];
}

function conditionOf(
  stage: Stage,
  what: string,
  [first = "", second = "", third = ""]: readonly string[],
): () => boolean {
  const { cluster } = stage;
  const { name } = partitionOf(first);
  switch (what) {
    case "leader":
      return () => {
        const state = stage.state(name);
        if (`b${state?.leader}` !== second) return false;
        return stage.view(second, name)?.role === "leader";
      };
    case "leads":
    case "follows": {
      const role = what === "leads" ? "leader" : "follower";
      return () => stage.view(second, name)?.role === role;
    }
    case "offline":
      return () => stage.state(name)?.leader === -1;
    case "isr":
      return () => {
        const state = stage.state(name);
        if (state === undefined || sorted(state.isr) !== sorted(second.split(","))) return false;
        if (state.leader < 0) return true;
        // The leader acts on it when it has learnt of it.
        const view = stage.view(`b${state.leader}`, name);
        return sorted(view?.isr ?? []) === sorted(state.isr);
      };
    case "controller":
      return () => cluster.controller() === first;
    case "registered":
    case "unregistered": {
      const broker = stage.node(first);
      return () => cluster.isRegistered(broker) === (what === "registered");
    }
    case "group":
      return groupSettled(stage, first, second);
    case "hw":
      return () => stage.view(second, name)?.highWatermark === Number(third);
    case "leo":
      return () => stage.view(second, name)?.logEndOffset === Number(third);
    default:
      throw new NotHere(`no way to wait for ${what} here`);
  }
}

function sorted(ids: readonly (number | string)[]): string {
  return ids
    .map(Number)
    .sort((a, b) => a - b)
    .join(",");
}

export function showCommand(stage: Stage, words: Words): string[] {
  const what = words.word("what to show");
  if (what === "controller") {
    if (stage.cluster.isKRaft) {
      throw new NotHere("who wins an election of controllers, and in which epoch, is chance");
    }
    const controller = stage.cluster.controller() ?? "no controller";
    const epoch = znodeOf(stage.cluster, "/controller_epoch")?.data ?? "none";
    return [`${controller}, controller epoch ${epoch}`];
  }
  if (what === "znode") {
    const znode = znodeOf(stage.cluster, words.word("a path"));
    return [znode === null ? "no such znode" : znode.data || "(empty)"];
  }
  if (what === "group") return showGroup(stage, words);
  if (what === "offsets") return showOffsets(stage, words);
  if (what !== "log" && what !== "state" && what !== "states") {
    throw new NotHere(`no way to show ${what} of real processes`);
  }
  const { name } = partitionOf(words.word("a topic"));
  if (what === "log") return showLog(stage, name);
  const states = stage.states(name).map(formatState);
  const reported = stage.reported.get(name) ?? 0;
  stage.reported.set(name, states.length);
  if (what === "state") return [states.at(-1) ?? "none"];
  return states.length > reported ? states.slice(reported) : ["(none since)"];
}

/** All replicas are asked before files are read: the beliefs of one moment. */
function showLog(stage: Stage, name: string): string[] {
  const { topic, partition } = partitionOf(name);
  const brokers = stage.topics.get(topic) ?? [];
  const views = brokers.map((broker) => stage.view(broker, name));
  const logs = brokers.map((broker) => {
    const folders = stage.cluster.logFolders(broker, topic, partition);
    return folders.flatMap((folder) => stage.cluster.client("log", { folder }) as StoredRecord[]);
  });
  return brokers.map((broker, i) => {
    const records = (logs[i] as readonly StoredRecord[]).map(
      (record) => [record.offset, `${record.offset}:${wordOf(record)}/${record.epoch}`] as const,
    );
    const view = views[i];
    if (view === null || view === undefined) {
      const words = records.map(([, word]) => word).join(" ");
      return `${broker} ${stage.cluster.condition(broker)}  HW ?  ${words}`;
    }
    const { role, epoch, highWatermark } = view;
    const committed = records.filter(([offset]) => offset < highWatermark).map(([, word]) => word);
    const rest = records.filter(([offset]) => offset >= highWatermark).map(([, word]) => word);
    const shown = role === "none" ? "idle" : `${role} e${epoch}`;
    // A log that the high watermark is beyond has no mark, nor has one that is not there.
    const isThere = view.logEndOffset >= 0;
    const mark = rest.length > 0 || (isThere && highWatermark >= view.logEndOffset) ? ["|"] : [];
    return `${broker} ${shown}  HW ${highWatermark}  ${[...committed, ...mark, ...rest].join(" ")}`;
  });
}
