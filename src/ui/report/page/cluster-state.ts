/**
 * Describes the cluster at one time as tables of text. The tables have the same shape at every
 * time, so that changed cells can be highlighted.
 */
import type { Leadership } from "../../../model/kafka/zookeeper/znodes.ts";
import { formatZxid } from "../../../model/zookeeper/txn.ts";
import { ClusterView, type PartitionView } from "../../../observe/state/cluster-view.ts";
import { brokerName, controllerId, controllerName } from "../../../observe/state/roles.ts";
import { type Observation, Observers } from "../../../sim/index.ts";
import { lastAtOrBefore } from "./replica-log.ts";
import { committed, type LaneNode, type PartitionLane, type Timeline } from "./timeline.ts";

export interface StateTable {
  readonly title: string;
  readonly description: string;
  readonly columns: readonly string[];
  readonly rows: readonly { readonly name: string; readonly cells: readonly string[] }[];
}

/** The latest partition state that a controller sent to a broker. */
interface Told extends Leadership {
  readonly name: string;
  readonly by: number;
}

/**
 * The state derived from observations up to one time. Log end offsets and high watermarks are
 * stored separately.
 */
interface Facts {
  readonly view: ClusterView;
  readonly partition: PartitionView;
  readonly reported: Told | null;
}

function factsUntil(timeline: Timeline, lane: PartitionLane, until: number): Facts {
  const observers = new Observers();
  const view = new ClusterView(observers);
  let reported: Told | null = null;
  // Only the recorder emits this kind.
  observers.onAny((fact: Observation & { readonly partitions?: readonly Told[] }, by) => {
    if (fact.kind !== "LeaderAndIsrSent") return;
    const own = fact.partitions?.find(({ name }) => name === lane.name);
    if (own !== undefined) reported = { ...own, by };
  });
  for (const [at, node, fact] of timeline.recording.facts) {
    if (at > until) break;
    observers.emit(fact, node, at);
  }
  const dash = lane.name.lastIndexOf("-");
  const topic = lane.name.slice(0, dash);
  return { view, partition: view.partition(topic, Number(lane.name.slice(dash + 1))), reported };
}

export function stateAt(timeline: Timeline, partition: number, at: number): StateTable[] {
  const lane = timeline.partitions[partition] as PartitionLane;
  const facts = factsUntil(timeline, lane, at);
  const isKRaft = timeline.keepers.some(({ group }) => group === "controller");
  return [
    replicaTable(timeline, lane, at, facts),
    ...(isKRaft
      ? [metadataTable(lane, at, facts), quorumTable(timeline, facts)]
      : [controllerTable(timeline, lane, at, facts), keeperTable(timeline, lane, at, facts)]),
  ];
}

function replicaTable(
  timeline: Timeline,
  lane: PartitionLane,
  at: number,
  { view, partition }: Facts,
): StateTable {
  return {
    title: "Replicas",
    description: "each broker's own view",
    columns: ["", "role", "LEO", "HW", "leader, epoch", "known ISR", "epoch cache"],
    rows: lane.replicas.map((replica) => {
      const node = timeline.nodes[replica.node] as LaneNode;
      const position = replica.position(at);
      const status = view.lives[replica.node] ?? "down";
      const { role, leader, leaderEpoch, isr } = partition.replica(Number(node.name.slice(1)));
      const epochs = replica
        .epochsAt(position)
        .slice(-4)
        .map(({ epoch, startOffset }) => `e${epoch}@${startOffset}`);
      return {
        name: node.name,
        cells: [
          status !== "running" ? status : role === "none" ? "no role" : role,
          position < 0 ? "–" : String(replica.logEndOffset[position]),
          position < 0 ? "–" : String(replica.highWatermark[position]),
          role === "none" ? "–" : `b${leader}, e${leaderEpoch}`,
          isr.join(",") || "–",
          epochs.join(" ") || "–",
        ],
      };
    }),
  };
}

function controllerTable(
  timeline: Timeline,
  { name, states }: PartitionLane,
  at: number,
  { view, reported }: Facts,
): StateTable {
  const brokers = view.brokers.filter((broker) => broker !== undefined);
  const holders = brokers.filter(({ controllerEpoch }) => controllerEpoch !== null);
  const registered = committed(timeline.registrations, { at }) ?? [];
  const by = reported === null ? "" : `, by ${timeline.nodes[reported.by]?.name}`;
  return {
    title: "Controller",
    description: "who acts as controller, and the latest state that it sent",
    columns: ["", "state"],
    rows: [
      row(
        "controller",
        holders.map((one) => `b${one.id} (epoch ${one.controllerEpoch})`).join(", "),
      ),
      row("registered", registered.map(brokerName).join(", ")),
      { name: `${name} as sent`, cells: [`${formatState(reported)}${by}`] },
      { name: `${name} as committed`, cells: [formatState(committed(states, { at }))] },
    ],
  };
}

function row(name: string, text: string): StateTable["rows"][number] {
  return { name, cells: [text || "none"] };
}

function formatState(state: Leadership | null): string {
  if (state === null) return "–";
  const { leader, leaderEpoch, isr } = state;
  return `${leader < 0 ? "no leader" : `leader b${leader}`}, e${leaderEpoch}, ISR ${isr.join(",")}`;
}

function metadataTable({ name, states }: PartitionLane, at: number, { view }: Facts): StateTable {
  return {
    title: "Metadata",
    description: "what the quorum has committed",
    columns: ["", "state"],
    rows: [
      row("not fenced", [...view.liveBrokers].sort().map(brokerName).join(", ")),
      { name, cells: [formatState(committed(states, { at }))] },
    ],
  };
}

function quorumTable(timeline: Timeline, { view }: Facts): StateTable {
  const controllers = timeline.keepers.filter(({ group }) => group === "controller");
  return {
    title: "Controllers",
    description: "each controller's own view of its role",
    columns: ["", "role", "epoch", "leader"],
    rows: controllers.map(({ id, name }) => {
      const status = view.lives[id] ?? "down";
      const { role, epoch, leader } = view.quorum.voter(controllerId(Number(name.slice(3))));
      const cells = [String(epoch), leader < 0 ? "–" : controllerName(leader)];
      return { name, cells: [status === "running" ? role : status, ...cells] };
    }),
  };
}

function keeperTable(
  timeline: Timeline,
  { states }: PartitionLane,
  at: number,
  { view }: Facts,
): StateTable {
  const { node, txn, txns } = timeline.recording.zookeeper;
  const last = lastAtOrBefore(timeline.appliedAt, at);
  const applied = new Map<number, number>();
  for (let i = 0; i <= last; i++) applied.set(node[i] as number, txn[i] as number);
  const newest = Math.max(-1, ...applied.values());
  const keepers = timeline.nodes.filter(({ group }) => group === "zookeeper");
  return {
    title: "ZooKeeper",
    description: "each server's own view of the committed tree",
    columns: ["", "role", "applied", "behind", "/controller", "partition state znode"],
    rows: keepers.map(({ id, name }) => {
      const status = view.lives[id] ?? "down";
      const { state, epoch } = view.ensemble.server(Number(name.slice(2)));
      const role = `${state.toLowerCase()}${epoch > 0 ? `, epoch ${epoch}` : ""}`;
      const number = applied.get(id) ?? -1;
      const zxid = txns[number]?.[0];
      const controller = committed(timeline.controllers, { txn: number });
      return {
        name,
        cells: [
          status === "running" ? role : status,
          zxid === undefined ? "–" : formatZxid(zxid),
          newest - number === 0 ? "0" : String(newest - number),
          controller === null ? "–" : `b${controller}`,
          formatState(committed(states, { txn: number })),
        ],
      };
    }),
  };
}
