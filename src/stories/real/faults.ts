/** Commands that break and repair: the world's control verbs and the network's rules, as in the simulator. */
import { isKafkaMessage } from "../../real-kafka/broker-traffic.ts";
import { ActiveRule, type MessageRule, SECOND, type SimNode } from "../../sim/index.ts";
import { startMember } from "./members.ts";
import type { Stage } from "./stage.ts";
import { NotHere, type Words } from "./words.ts";

function nodesOf(stage: Stage, targets: readonly string[]): SimNode[] {
  return targets.flatMap((text) => stage.nodes(text)).map((name) => stage.cluster.node(name));
}

export function nodeCommand(stage: Stage, words: Words): string[] {
  const { world } = stage.cluster;
  const { command } = words;
  for (const node of nodesOf(stage, words.rest())) {
    if (command === "write-back") node.disk.writeBack();
    else if (command === "wipe") {
      world.powerOff(node);
      node.disk.wipe();
    } else if (command !== "start") world[command as "kill" | "stop" | "pause" | "resume"](node);
    else if (!node.running) {
      world.start(node);
      startMember(stage, node.name);
    }
  }
  return [];
}

export function powerOffCommand(stage: Stage, words: Words): string[] {
  const unsynced = words.option("unsynced") ?? "lost";
  if (unsynced === "random") throw new NotHere("the seed draws other losses from real files");
  for (const node of nodesOf(stage, words.rest())) {
    node.disk.unsynced = unsynced === "kept" ? "kept" : "lost";
    node.disk.tearing = false;
    stage.cluster.world.powerOff(node);
  }
  return [];
}

/** `cut` and `clog`. */
export function cutCommand(stage: Stage, words: Words): string[] {
  const { network, nodes } = stage.cluster.world;
  const direction = words.option("direction") ?? "both";
  const [whom = "", , peers] = words.rest();
  const of = nodesOf(stage, whom.split(","));
  const others = peers === undefined ? nodes : nodesOf(stage, peers.split(","));
  const paths: [number, number][] = [];
  for (const a of of) {
    for (const b of others.filter((node) => !of.includes(node))) {
      if (direction !== "in") paths.push([a.id, b.id]);
      if (direction !== "out") paths.push([b.id, a.id]);
    }
  }
  const verb = words.command === "cut" ? "block" : "clog";
  for (const [a, b] of paths) network[verb](a, b);
  const undo = () => {
    for (const [a, b] of paths) network[`un${verb}`](a, b);
  };
  stage.repairs.push({ whom, undo });
  return [];
}

export function messageCommand(stage: Stage, words: Words): string[] {
  const type = words.word("a message such as LeaderAndIsr.request");
  if (!isKafkaMessage(type)) {
    throw new NotHere(`no way to ${words.command} ${type} between real processes`);
  }
  const end = (key: string) => {
    const text = words.option(key);
    return text === null ? null : stage.cluster.node(stage.node(text)).id;
  };
  const rule = new ActiveRule({
    type,
    from: end("from"),
    to: end("to"),
    perMille: 1000,
    times: words.number("times", Number.MAX_SAFE_INTEGER),
    action: actionOf(words),
  });
  const { rules } = stage.cluster.world.network;
  rules.push(rule);
  stage.repairs.push({ whom: null, undo: () => void rules.splice(rules.indexOf(rule), 1) });
  return [];
}

function actionOf(words: Words): MessageRule["action"] {
  if (words.command === "drop") return { kind: "drop" };
  const by = words.duration("by", SECOND);
  return words.command === "delay" ? { kind: "delay", by } : { kind: "duplicate", after: by };
}

/** Without a name all, and the rules, too. */
export function healCommand(stage: Stage, words: Words): string[] {
  const whom = words.maybeWord();
  const meant = stage.repairs.filter((repair) => whom === null || repair.whom === whom);
  stage.repairs = stage.repairs.filter((repair) => !meant.includes(repair));
  for (const { undo } of meant) undo();
  return [];
}
