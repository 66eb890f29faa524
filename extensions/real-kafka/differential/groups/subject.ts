/**
 * Differential subject for a classic-protocol group: members join, restart, commit and go silent,
 * and the coordinator moves. Each run has either outages of the group's partition, or offset
 * expiration and deletion. Transactions are not covered.
 */
import { type BrokerConfig, brokerConfig } from "../../../../src/model/kafka/config.ts";
import type { Drawn, Draws, Setup, Subject } from "../subject.ts";
import { GroupModel } from "./model.ts";
import type { GroupStep } from "./requests.ts";

/** Names starting with `s` are static members. */
const CLIENTS = ["c1", "s2", "c3", "s4", "c5"] as const;
const WAITS_MS = [500, 500, 1_500, 1_500, 3_100, 3_100, 7_000, 16_000] as const;
/** These two names break ties the same way in Java's and Scala's maps. */
const PROTOCOLS = ["range", "custom", "range,custom", "custom,range"] as const;
/** Longer than any run. */
export const NEVER_MS = 1_000_000_000;

/** Generates an event that is not a member's request. */
export function drawEvent({ random, setup }: Draws): GroupStep {
  const kind = random.below(26);
  const [client, topic] = ["admin", random.pick(["a", "b"])];
  if (kind < 16) return { kind: "wait", ms: random.chance(1, 40) ? 70_000 : random.pick(WAITS_MS) };
  if (kind < 17) return { kind: "move" };
  if (kind < 20) return { kind: "fetch", client };
  if (kind < 21) {
    const nonMember = { client, member: "", instance: undefined, generation: -1 };
    return { kind: "commit", ...nonMember, topic, offset: random.below(100) };
  }
  if (setup["cleanup"] === NEVER_MS) {
    return { kind: "replicas", are: random.pick(["following", "following", "stalled", "few"]) };
  }
  return kind < 23 ? { kind: "deleteGroup", client } : { kind: "deleteOffset", client, topic };
}

/** Generates the next request of a classic member. */
export function drawRequest(
  { random, strange }: Draws,
  client: string,
): Drawn<GroupStep, GroupModel> {
  const instance = client.startsWith("s") ? client : undefined;
  const whim = random.chance(1, 8)
    ? random.pick(["restart", "join", "leave", "commit"] as const)
    : null;
  const outOfTurn =
    strange && random.chance(1, 10) ? random.pick(["sync", "heartbeat"] as const) : null;
  const generationsOff = outOfTurn === null ? 0 : random.between(-1, 1);
  const topic = random.chance(1, 8) ? "b" : "a";
  const protocols = random.chance(1, 8) ? random.pick(PROTOCOLS) : "range,custom";
  const session = random.chance(1, 100) ? 1_000 : random.pick([10_000, 10_000, 20_000, 45_000]);
  const rebalance = random.pick([7_000, 15_000, 30_000]);
  const old = instance === undefined && random.chance(1, 10);
  const [commits, offset] = [random.chance(1, 3), random.below(100)];
  const on = (model: GroupModel): GroupStep => {
    const { member, generation, assigns, next } = model.client(client);
    const kind = outOfTurn ?? whim ?? (next === "heartbeat" && commits ? "commit" : next);
    if (kind === "wait") return { kind, ms: 300 };
    if (kind === "join" || kind === "restart") {
      const uuid = model.joins;
      const sender = { client, member: kind === "join" ? member : "", instance };
      // No two sessions may expire at the same time, or hash map order would decide which is first.
      return {
        kind: "join",
        ...sender,
        uuid,
        protocols,
        topic,
        session: session + uuid,
        rebalance,
        old,
      };
    }
    const sender = {
      client,
      member,
      instance,
      generation: generation + generationsOff,
      strange: outOfTurn !== null,
    };
    if (kind === "sync") return { kind, ...sender, assigns };
    return kind === "commit" ? { kind, ...sender, topic, offset } : { kind, ...sender };
  };
  return { on };
}

export function groupSettings({ size, delay, cleanup }: Setup): Partial<BrokerConfig> {
  return {
    "group.max.size": Number(size),
    "group.initial.rebalance.delay.ms": Number(delay),
    "offsets.retention.check.interval.ms": Number(cleanup),
    "offsets.retention.minutes": 1,
    "offsets.topic.num.partitions": 1,
  };
}

export const GROUPS: Subject<GroupStep, GroupModel> = {
  name: "groups",
  classes: "GroupCoordinator, GroupMetadataManager, CoordinatorRuntime",
  main: "org.apache.kafka.coordinator.group.Groups",
  releases: { "4.4.0": "4.x", "3.9.2": "3.9" },
  setup: (random) => ({
    clients: random.between(1, CLIENTS.length),
    size: random.pick([3, 6]),
    delay: random.pick([0, 3_000, 3_000]),
    cleanup: random.pick([25_013, NEVER_MS]),
  }),
  open: (setup, config, variant) =>
    new GroupModel(brokerConfig({ ...config, ...groupSettings(setup) }), variant),
  draw: (draws) => {
    if (draws.random.chance(3, 4))
      return drawRequest(
        draws,
        draws.random.pick(CLIENTS.slice(0, Number(draws.setup["clients"]))),
      );
    const step = drawEvent(draws);
    return { on: () => step };
  },
};
