/** `show ...`: the state of things, as small as it can be told. */
import { formatZxid } from "../model/zookeeper/txn.ts";
import type { PartitionView, ReplicaView } from "../observe/state/cluster-view.ts";
import { type Arguments, noSuch } from "./arguments.ts";
import { stateWords } from "./ledger.ts";
import { showGroup, showOffsets } from "./members.ts";
import { readPartition, type Universe } from "./universe.ts";
import { showQuorum } from "./voter-commands.ts";

const SHOWS: { readonly [what: string]: (universe: Universe, args: Arguments) => string[] } = {
  log: showLog,
  state: showState,
  states: showStates,
  controller: showController,
  quorum: showQuorum,
  zookeeper: showZooKeeper,
  znode: showZnode,
  group: showGroup,
  offsets: showOffsets,
};

export function showCommand(universe: Universe, args: Arguments): string[] {
  const what = args.word("what to show");
  const show = SHOWS[what];
  if (show === undefined) throw noSuch("view", what, Object.keys(SHOWS));
  return show(universe, args);
}

/**
 * One line per replica: role and leader epoch as the broker itself believes, high watermark, and the
 * log. `|` is the high watermark in the log: what is right of it is not known to be committed. A
 * record is `value` with the epoch under which it was written behind a slash.
 */
function showLog(universe: Universe, args: Arguments): string[] {
  const { topic, partition } = readPartition(args.word("a topic"));
  const view = universe.view.partition(topic, partition);
  const replicas = view.replicas.filter((replica) => replica !== undefined);
  const roles = replicas.map((replica) => roleOf(universe, replica));
  const width = Math.max(0, ...roles.map((role) => role.length));
  return replicas.map((replica, i) => {
    const role = (roles[i] as string).padEnd(width);
    const log = formatRecords(universe, view, replica);
    return `b${replica.broker} ${role}  HW ${replica.highWatermark}  ${log}`;
  });
}

function roleOf(universe: Universe, replica: ReplicaView): string {
  const node = universe.brokers[replica.broker - 1];
  if (node?.running !== true) return "down";
  if (node.paused) return "paused";
  if (replica.role === "none") return "idle";
  return `${replica.role} e${replica.leaderEpoch}`;
}

function formatRecords(
  { ledger }: Universe,
  { topic, partition }: PartitionView,
  replica: ReplicaView,
): string {
  const parts: string[] = [];
  let committed = true;
  for (const { offset, epoch, value } of ledger.records({
    topic,
    partition,
    broker: replica.broker,
  })) {
    if (offset < replica.logStartOffset) continue;
    // Compaction may have taken the record at the high watermark away.
    if (committed && offset >= replica.highWatermark) {
      parts.push("|");
      committed = false;
    }
    parts.push(`${offset}:${value}/${epoch}`);
  }
  // Where there is no log, nothing ends.
  const deleted = replica.leaderEpoch < 0 && replica.logEndOffset === 0;
  if (!deleted && replica.highWatermark >= replica.logEndOffset) parts.push("|");
  return parts.join(" ");
}

/** The last state in ZooKeeper: leader/leader epoch/partition epoch [ISR]. */
function showState(universe: Universe, args: Arguments): string[] {
  const { name, topic, partition } = readPartition(args.word("a topic"));
  const { state } = universe.view.partition(topic, partition);
  universe.reported.set(name, universe.ledger.states.get(name)?.length ?? 0);
  return [state === null ? "none" : stateWords(state)];
}

/** The states written since they were last shown. */
function showStates(universe: Universe, args: Arguments): string[] {
  const { name } = readPartition(args.word("a topic"));
  const states = universe.ledger.states.get(name) ?? [];
  const since = states.slice(universe.reported.get(name) ?? 0);
  universe.reported.set(name, states.length);
  return since.length === 0 ? ["(none since)"] : since;
}

function showController({ view, roles }: Universe): string[] {
  const { controller, controllerEpoch } = view;
  const who =
    controller === null ? "no controller" : (roles.controller()?.name ?? `b${controller}`);
  return [`${who}, controller epoch ${controllerEpoch ?? "none"}`];
}

/** One line per server: state, last transaction in its log, last one applied. */
function showZooKeeper(universe: Universe): string[] {
  return universe.zooKeepers.map((node, i) => {
    const { state, lastZxid, applied } = universe.view.ensemble.server(i + 1);
    const shown = node.running ? (node.paused ? "paused" : state) : "down";
    return `${node.name} ${shown.padEnd(9)} logged ${formatZxid(lastZxid)} applied ${formatZxid(applied)}`;
  });
}

function showZnode(universe: Universe, args: Arguments): string[] {
  const path = args.word("a path");
  const data = universe.ledger.znodes.get(path);
  return [data === undefined ? "no such znode" : data === "" ? "(empty)" : data];
}
