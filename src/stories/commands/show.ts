/** `show ...` prints the state of the cluster in a compact form. */
import { ModelDriver } from "../../cluster/driver/model-driver.ts";
import { type ReplicaLog, UnsupportedError } from "../../cluster/driver/types.ts";
import { formatZxid } from "../../model/zookeeper/txn.ts";
import { controllerId, controllerName } from "../../observe/state/roles.ts";
import type { SimNode } from "../../sim/index.ts";
import { noSuch } from "../arguments.ts";
import { formatPartitions, formatRecord, formatState, readPartition } from "../notation.ts";
import type { Command } from "../session.ts";

export const show: Command = (session, args) => {
  const name = args.word("what to show");
  if (!Object.hasOwn(VIEWS, name)) throw noSuch("view", name, Object.keys(VIEWS));
  return (VIEWS[name] as Command)(session, args);
};

const VIEWS: { readonly [name: string]: Command } = {
  // One line per replica: the role and leader epoch that the broker believes in, and its log.
  log({ driver }, args) {
    const logs = driver.logs(readPartition(args.word("a topic")));
    const roles = logs.map(({ broker, state }) => {
      const role = state?.role === "none" ? "idle" : `${state?.role} e${state?.leaderEpoch}`;
      return outage(driver.cluster.brokers[broker - 1]) ?? (state === null ? "up" : role);
    });
    const width = Math.max(0, ...roles.map(({ length }) => length));
    return logs.map((log, i) => `b${log.broker} ${roles[i]?.padEnd(width)}  ${formatLog(log)}`);
  },

  state({ driver, statesShown }, args) {
    const partition = readPartition(args.word("a topic"));
    statesShown.set(partition.name, driver.states(partition).length);
    const state = driver.state(partition);
    return [state ? formatState(state) : "none"];
  },

  // The states that were committed since a state was last printed.
  states({ driver, statesShown }, args) {
    const partition = readPartition(args.word("a topic"));
    const states = driver.states(partition);
    const unseen = states.slice(statesShown.get(partition.name) ?? 0);
    statesShown.set(partition.name, states.length);
    return unseen.length === 0 ? ["(no changes)"] : unseen.map(formatState);
  },

  controller({ driver }) {
    const { view, controllers } = driver.cluster;
    if (controllers.length > 0 && !(driver instanceof ModelDriver)) {
      throw new UnsupportedError("the winner and epoch of a real KRaft election are random");
    }
    // A broker that has won the election counts even before it has become active.
    const name = view.controller === null ? null : (driver.controller() ?? `b${view.controller}`);
    return [`${name ?? "no controller"}, controller epoch ${driver.controllerEpoch() ?? "none"}`];
  },

  // One line per KRaft controller, with the role that it believes it has.
  quorum(session) {
    const { controllers, view } = session.model("show quorum").cluster;
    return controllers.map((node, i) => {
      const id = controllerId(i + 1);
      const { role, epoch, leader, hasVote } = view.quorum.voter(id);
      const other = role === "follower" ? `follows ${controllerName(leader)}` : "has no leader";
      const belief = role === "leader" ? `leads epoch ${epoch}` : other;
      return `${controllerName(id)} ${outage(node) ?? `${belief}${hasVote ? "" : ", not a voter"}`}`;
    });
  },

  // One line per server: its state, the last transaction in its log, and the last one applied.
  zookeeper(session) {
    const { zooKeepers, view } = session.model("show zookeeper").cluster;
    return zooKeepers.map((node, i) => {
      const { state, lastZxid, applied } = view.ensemble.server(i + 1);
      const progress = `logged ${formatZxid(lastZxid)} applied ${formatZxid(applied)}`;
      return `${node.name} ${(outage(node) ?? state).padEnd(9)} ${progress}`;
    });
  },

  znode({ driver }, args) {
    const data = driver.znode(args.word("a path"));
    return [data === null ? "no such znode" : data || "(empty)"];
  },

  group({ driver }, args) {
    const group = driver.describeGroup(args.word("a group"));
    if (typeof group === "string") return [group];
    const head = group.assignor === "" ? group.state : `${group.state}, ${group.assignor}`;
    const members = group.members.map(
      (one) => `${one.clientId} ${formatPartitions(one.partitions)}`,
    );
    return [members.length === 0 ? head : `${head}: ${members.sort().join("; ")}`];
  },

  offsets({ driver }, args) {
    const committed = driver.committedOffsets(args.word("a group"));
    if (typeof committed === "string") return [committed];
    const offsets = committed.map((one) => `${one.topic}-${one.partition}@${one.offset}`);
    return [offsets.sort().join(" ") || "nothing committed"];
  },
};

function outage(node: SimNode | undefined): "down" | "paused" | null {
  return node?.running !== true ? "down" : node.paused ? "paused" : null;
}

/** Records are `offset:value/leader epoch`. The high watermark is marked with `|`. */
function formatLog({ state, records }: ReplicaLog): string {
  const parts = records.map((record) => `${record.offset}:${formatRecord(record)}/${record.epoch}`);
  if (state === null) return `HW ?  ${parts.join(" ")}`;
  const { highWatermark, logEndOffset } = state;
  // Compaction may have removed the record at the high watermark itself.
  const firstUncommitted = records.findIndex(({ offset }) => offset >= highWatermark);
  if (firstUncommitted >= 0) parts.splice(firstUncommitted, 0, "|");
  if (logEndOffset >= 0 && highWatermark >= logEndOffset) parts.push("|");
  return `HW ${highWatermark}  ${parts.join(" ")}`;
}
