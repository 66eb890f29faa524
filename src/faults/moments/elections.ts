/** Triggers for leader elections, controller elections and broker registrations. */
import { brokerName } from "../../observe/state/roles.ts";
import {
  type Deposition,
  keepNews,
  watchDepositions,
  watchUnheardDepositions,
} from "./delayed-metadata.ts";
import {
  CRASHES,
  DOWN,
  isOf,
  type Kafka,
  moment,
  ms,
  nameOf,
  ofPartition,
  SELDOM,
} from "./moment.ts";

export const NEW_LEADER = moment<Kafka<"BecameLeader">>({
  watch: ({ world }, come) => world.observers.on<Kafka<"BecameLeader">>("BecameLeader", come),
  when: {
    form: "leader(orders-0) changes",
    description: "A broker takes over as leader",
    pattern: ofPartition("leader", "changes"),
    is(words, { roles }) {
      const isOurs = isOf(words);
      const name = roles.leader(words[0] as string, Number(words[1]))?.name;
      let leader = name === undefined ? -1 : Number(name.slice(1));
      return (fact) => {
        if (!isOurs(fact)) return false;
        const isAnother = leader >= 0 && leader !== fact.broker;
        leader = fact.broker;
        return isAnother;
      };
    },
  },
  danger: {
    name: "new-leader",
    description: "a new leader's high watermark may lag: target the leader [C-16]",
    kinds: [...CRASHES, "session-expiry"],
    within: ms(50),
    spans: DOWN,
    whom: ({ broker }) => brokerName(broker),
  },
});

export const LEADER_ELECTED = moment<{ readonly controller: number; readonly leader: number }>({
  watch: ({ world }, come) =>
    world.observers.on<Kafka<"PartitionLeaderElected">>(
      "PartitionLeaderElected",
      ({ leader }, node) => come({ controller: node, leader }),
    ),
  danger: {
    name: "leader-elected",
    description:
      "the controller wrote a new leader and has not announced it: target either [CTL-41]",
    kinds: [...CRASHES, "session-expiry", "clog", "reset", "latency", "delay-messages"],
    within: ms(5),
    spans: DOWN,
    eager: true,
    whom: ({ controller, leader }, scene) =>
      `any(${nameOf(controller, scene)}, ${brokerName(leader)})`,
  },
});

export const LEADER_DEPOSED = moment<Deposition>({
  watch: ({ world, roles }, come) => watchDepositions(world, roles, come),
  danger: {
    name: "leader-deposed",
    description: "a live broker loses leadership: delay its metadata until it leads again [C-1h]",
    kinds: ["partition"],
    needs: ["stop", "reset"],
    within: 1,
    spans: ["short"],
    rate: SELDOM,
    only: "kraft",
    eager: true,
    whom: ({ deposed }) => deposed,
    faults: keepNews,
  },
});

export const LEADER_AGAIN = moment<string>({
  watch: ({ world }, come) => watchUnheardDepositions(world, come),
  danger: {
    name: "leader-again",
    description: "a broker is reelected without having noticed its replacement: target it [C-1h]",
    kinds: ["kill", "power-off", "pause", "partition"],
    within: ms(100),
    spans: ["around", "long"],
    rate: SELDOM,
    only: "kraft",
    eager: true,
    whom: (broker) => broker,
  },
});

export const NEW_CONTROLLER = moment<number>({
  watch: ({ world }, come) => world.observers.on("ControllerElected", (_, node) => come(node)),
  when: {
    form: "controller changes",
    description: "A controller has been elected",
    pattern: /^controller changes$/,
  },
  danger: {
    name: "new-controller",
    description: "a new controller is still failing over: target it",
    kinds: [...CRASHES, "session-expiry"],
    within: ms(200),
    spans: DOWN,
    whom: nameOf,
  },
});

export const CONTROLLER_CHOSEN = moment<number>({
  watch: ({ roles }, come) => roles.onControllerChosen(come),
  when: {
    form: "controller is chosen",
    description:
      "A controller's election is committed, and the response is in flight to the winner",
    pattern: /^controller is chosen$/,
  },
});

export const NO_CONTROLLER = moment<void>({
  watch({ world, roles }, come) {
    for (const kind of ["NodeKilled", "NodePoweredOff"] as const) {
      world.observers.on(kind, (_, node) => {
        if (roles.controller()?.id === node) come();
      });
    }
  },
  danger: {
    name: "no-controller",
    description: "the controller died: restart a broker before the next one takes over [C-1 (d)]",
    kinds: ["kill", "power-off", "fast-restart"],
    within: ms(500),
    spans: ["blink", "short", "around"],
    whom: () => "any(brokers)",
  },
});

export const BROKER_STARTS = moment<Kafka<"BrokerStarting">>({
  watch: ({ world }, come) => world.observers.on<Kafka<"BrokerStarting">>("BrokerStarting", come),
  danger: {
    name: "broker-starts",
    description: "a broker starts and is about to register: target it [ZK-10]",
    kinds: ["kill", "fast-restart", "pause", "partition", "clog", "latency"],
    within: ms(100),
    spans: DOWN,
    whom: ({ broker }) => brokerName(broker),
  },
});

export const BROKER_REGISTERED = moment<Kafka<"BrokerRegistered">>({
  watch: ({ world }, come) =>
    world.observers.on<Kafka<"BrokerRegistered">>("BrokerRegistered", come),
  when: {
    form: "b2 registers",
    description: "This broker has registered",
    pattern: /^b(\d+) registers$/,
    is:
      ([broker]) =>
      (fact) =>
        fact.broker === Number(broker),
  },
  danger: {
    name: "broker-registered",
    description: "a broker registered and the controller does not know yet: target either [ZK-10]",
    kinds: ["kill", "fast-restart", "pause", "partition", "clog", "latency", "reset"],
    within: ms(20),
    spans: DOWN,
    eager: true,
    whom: ({ broker }) => `any(${brokerName(broker)}, controller)`,
  },
});
