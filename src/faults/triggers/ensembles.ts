/** Triggers for ZooKeeper servers and KRaft controllers. */
import type { FaultKind } from "../plan.ts";
import { defineTrigger, ms, nameOf, OFTEN, type When } from "./trigger.ts";

const BREAKS: readonly FaultKind[] = ["kill", "power-off", "pause", "partition"];
const ENDS: readonly FaultKind[] = ["kill", "power-off"];

export const ZK_LEADER_SERVING = defineTrigger<number>({
  watch: ({ world }, fire) => world.observers.on("ZkLeaderServing", (_, node) => fire(node)),
  when: {
    form: "zk-leader changes",
    description: "A ZooKeeper leader starts serving",
    pattern: /^zk-leader changes$/,
  },
  danger: {
    name: "zk-leader-serving",
    description: "a ZooKeeper leader starts serving: target it",
    kinds: BREAKS,
    within: ms(100),
    spans: ["blink", "short"],
    only: "zookeeper",
    targetOf: nameOf,
  },
});

export const ZK_EPOCH = defineTrigger<number>({
  watch: ({ world }, fire) => world.observers.on("ZkEpochEstablished", (_, node) => fire(node)),
  danger: {
    name: "zk-epoch",
    description: "a ZooKeeper leader is syncing its followers: target the ensemble [ZAB-22]",
    kinds: ENDS,
    within: ms(5),
    spans: ["blink", "short"],
    only: "zookeeper",
    targetOf: (leader, scene) => `any(${nameOf(leader, scene)}, any(zookeeper), zookeeper)`,
  },
});

export const ZK_PROPOSAL = defineTrigger<number>({
  watch: ({ world, roles }, fire) =>
    world.observers.on("ZkLogged", (_, node) => {
      if (roles.zooKeeperLeader()?.id === node) fire(node);
    }),
  danger: {
    name: "zk-proposal",
    description:
      "a ZooKeeper leader logged a proposal that no follower has yet: target it [ZAB-31]",
    kinds: BREAKS,
    within: ms(2),
    spans: ["blink", "short", "around"],
    rate: OFTEN,
    only: "zookeeper",
    targetOf: nameOf,
  },
});

export const ZK_COMMIT = defineTrigger<void>({
  watch: ({ world }, fire) => world.observers.on("ZkApplied", () => fire()),
  danger: {
    name: "zk-commit",
    description: "a ZooKeeper transaction was just committed: target the ensemble [ZAB-31]",
    kinds: ENDS,
    within: ms(2),
    spans: ["blink", "short"],
    rate: OFTEN,
    only: "zookeeper",
    targetOf: () => "zookeeper",
  },
});

export const ZK_JOINING = defineTrigger<number>({
  watch: ({ world }, fire) =>
    world.observers.on("ZkStateChanged", ({ state }, node) => {
      if (state === "FOLLOWING") fire(node);
    }),
  when: {
    form: "zk-server joins",
    description: "A ZooKeeper server has found its leader and is about to sync with it",
    pattern: /^zk-server joins$/,
  },
  danger: {
    name: "zk-joining",
    description: "a ZooKeeper server is syncing with its leader: target either [ZAB-22]",
    kinds: ["kill", "power-off", "partition", "pause"],
    within: ms(20),
    spans: ["blink", "short"],
    only: "zookeeper",
    eager: true,
    targetOf: (server, scene) => `any(${nameOf(server, scene)}, zk-leader, zookeeper)`,
  },
});

const SESSION_EXPIRES: When<void> = {
  form: "session expires",
  description: "A ZooKeeper session, or a broker's session in KRaft, is about to expire",
  pattern: /^session expires$/,
};

export const SESSION_EXPIRING = defineTrigger<void>({
  watch: ({ world }, fire) => world.observers.on("ZkSessionExpiring", () => fire()),
  when: SESSION_EXPIRES,
  danger: {
    name: "session-expiring",
    description: "a ZooKeeper session expires: target a broker that may react to it [SES-3]",
    kinds: ["pause", "partition", "clog", "latency", "kill"],
    within: ms(5),
    spans: ["short", "around", "long"],
    only: "zookeeper",
    targetOf: () => "any(brokers)",
  },
});

export const BROKER_FENCED = defineTrigger<void>({
  watch: ({ world }, fire) =>
    world.observers.on("BrokerFenced", ({ reason }) => {
      if (reason === "session") fire();
    }),
  when: SESSION_EXPIRES,
  danger: {
    name: "broker-fenced",
    description:
      "a broker is fenced for missing heartbeats: target a broker that may react to it [BRK-9]",
    kinds: ["pause", "partition", "clog", "latency", "kill"],
    within: ms(5),
    spans: ["short", "around", "long"],
    only: "kraft",
    targetOf: () => "any(brokers)",
  },
});

export const QUORUM_LEADER = defineTrigger<number>({
  watch: ({ world }, fire) =>
    world.observers.on("QuorumRoleChanged", ({ role }, node) => {
      if (role === "leader") fire(node);
    }),
  danger: {
    name: "quorum-leader",
    description:
      "a new quorum leader has not replicated its first record: target the controllers [KRA-14]",
    kinds: BREAKS,
    within: ms(20),
    spans: ["blink", "short"],
    only: "kraft",
    targetOf: (leader, scene) => `any(${nameOf(leader, scene)}, any(controllers), controllers)`,
  },
});

export const QUORUM_APPEND = defineTrigger<number>({
  watch: ({ world, roles }, fire) =>
    world.observers.on("MetadataAppended", (_, node) => {
      if (roles.controllerLeader()?.id === node) fire(node);
    }),
  danger: {
    name: "quorum-append",
    description: "the quorum leader appended metadata that no follower has yet: target it [KRA-3]",
    kinds: BREAKS,
    within: ms(2),
    spans: ["blink", "short", "around"],
    rate: OFTEN,
    only: "kraft",
    targetOf: nameOf,
  },
});

export const QUORUM_COMMIT = defineTrigger<void>({
  watch: ({ world }, fire) => world.observers.on("MetadataCommitted", () => fire()),
  danger: {
    name: "quorum-commit",
    description: "metadata was just committed: target the controllers [KRA-19]",
    kinds: ENDS,
    within: ms(2),
    spans: ["blink", "short"],
    rate: OFTEN,
    only: "kraft",
    targetOf: () => "controllers",
  },
});
