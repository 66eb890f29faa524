/** Translates the learner's actions for the second cluster of a comparison. */
import { CLIENT_APIS } from "../../../protocol/apis.ts";
import type { Action } from "../engine/tape.ts";
import { InputError } from "./problem.ts";
import { type Choice, PRODUCER, type Settings, TOPIC } from "./settings.ts";

/** The commands whose arguments are records, which are never translated. */
const WRITES = /^(send|produce) /;

/** Returns the setting that a command makes differ from the one with which the cluster started. */
function grownBy(command: string, { brokers }: Settings): Choice | null {
  const [verb] = command.split(" ");
  if (verb === "partitions") return "partitions";
  if (verb === "reassign") return "replicas";
  if (verb === "member") return "members";
  return verb === "start" && brokersIn(command).some((id) => id > brokers) ? "brokers" : null;
}

function brokersIn(command: string): number[] {
  if (WRITES.test(command)) return [];
  const replicas = /^reassign +\S+ +([\d,]+)/.exec(command)?.[1]?.split(",") ?? [];
  return [...[...command.matchAll(/\bb(\d+)\b/g)].map(([, id]) => id), ...replicas].map(Number);
}

/** Returns the message in a fault that only ZooKeeper's control plane sends, or only KRaft's. */
function controlMessageIn(command: string): string | undefined {
  const [, type, api = ""] = /^(?:drop|delay|duplicate) +(([^.\s]+)\S*)/.exec(command) ?? [];
  return api in CLIENT_APIS || api === "AlterPartition" ? undefined : type;
}

/** Returns the broker, partition, consumer or message in a command that only one of the clusters has. */
function missingFrom(command: string, own: Settings, other: Settings): string | undefined {
  const message = own.mode === other.mode ? undefined : controlMessageIn(command);
  if (message !== undefined) return message;
  const isBetween = (id: number, key: "brokers" | "partitions" | "members"): boolean =>
    id > other[key] !== id > own[key];
  const broker = brokersIn(command).find((id) => isBetween(id, "brokers"));
  if (broker !== undefined) return `b${broker}`;
  const partition = new RegExp(`\\b${TOPIC}-(\\d+)`).exec(command);
  if (partition !== null && isBetween(Number(partition[1]) + 1, "partitions")) return partition[0];
  const members = WRITES.test(command) ? [] : [...command.matchAll(/\bc(\d+)\b/g)];
  return members.find(([, id]) => isBetween(Number(id), "members"))?.[0];
}

function translated(command: string, own: Settings, versus: Partial<Settings>): string {
  const { mode = own.mode, acks, min } = versus;
  if (WRITES.test(command)) return command;
  let text = command;
  // The second cluster keeps the settings that it is being compared for.
  if (acks !== undefined && text.startsWith(`alter ${PRODUCER} `))
    text = text.replace(/\backs=\S+/, `acks=${acks}`);
  if (min !== undefined && text.startsWith(`alter ${TOPIC} `))
    text = text.replace(/\bmin\.insync\.replicas=\S+/, `min.insync.replicas=${min}`);
  return mode === own.mode ? text : inMode(text, mode);
}

/** Names the servers that store the metadata as a cluster in this mode does. */
export function inMode(text: string, mode: Settings["mode"]): string {
  const [server, all] = mode === "kraft" ? ["ctl", "controllers"] : ["zk", "zookeeper"];
  return text
    .replace(/\b(?:zk|ctl)(?=\d+\b)/g, server)
    .replace(/(?<=[ ,(=])(?:zookeeper|controllers)(?=$|[ ,)])/g, all);
}

/** Returns the same actions for the other cluster. Throws an InputError if one has no counterpart there. */
export function actionsVersus(
  actions: readonly Action[],
  own: Settings,
  versus: Partial<Settings>,
): Action[] {
  return actions.map(([at, command]) => {
    const grown = grownBy(command, own);
    if (grown !== null && grown in versus)
      throw new InputError({ kind: "changesSetting", command });
    const value = missingFrom(command, own, { ...own, ...versus });
    if (value !== undefined) throw new InputError({ kind: "noCounterpart", command, value });
    return [at, translated(command, own, versus)];
  });
}
