/** Triggers for leader elections, controller elections and broker registrations. */
import { brokerName } from "../../observe/state/roles.ts";
import type { ObservationOf } from "../../sim/index.ts";
import {
  type Deposition,
  keepNews,
  watchDepositions,
  watchMissedDepositions,
} from "./delayed-metadata.ts";
import { CRASHES, DOWN, defineTrigger, isOf, ms, nameOf, ofPartition, SELDOM } from "./trigger.ts";

export const NEW_LEADER = defineTrigger<ObservationOf<"BecameLeader">>({
  watch: ({ world }, fire) => world.observers.on("BecameLeader", fire),
  when: {
    form: "leader(orders-0) changes",
    description: "A broker takes over as leader",
    pattern: ofPartition("leader", "changes"),
    is(captures, { roles }) {
      const isOurs = isOf(captures);
      const name = roles.leader(captures[0] as string, Number(captures[1]))?.name;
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
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const LEADER_ELECTED = defineTrigger<{
  readonly controller: number;
  readonly leader: number;
}>({
  watch: ({ world }, fire) =>
    world.observers.on("PartitionLeaderElected", ({ leader }, node) =>
      fire({ controller: node, leader }),
    ),
  danger: {
    name: "leader-elected",
    description:
      "the controller wrote a new leader and has not announced it: target either [CTL-41]",
    kinds: [...CRASHES, "session-expiry", "clog", "reset", "latency", "delay-messages"],
    within: ms(5),
    spans: DOWN,
    eager: true,
    targetOf: ({ controller, leader }, scene) =>
      `any(${nameOf(controller, scene)}, ${brokerName(leader)})`,
  },
});

export const LEADER_DEPOSED = defineTrigger<Deposition>({
  watch: ({ world, roles }, fire) => watchDepositions(world, roles, fire),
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
    targetOf: ({ deposed }) => deposed,
    faults: keepNews,
  },
});

export const LEADER_AGAIN = defineTrigger<string>({
  watch: ({ world }, fire) => watchMissedDepositions(world, fire),
  danger: {
    name: "leader-again",
    description: "a broker is reelected without having noticed its replacement: target it [C-1h]",
    kinds: ["kill", "power-off", "pause", "partition"],
    within: ms(100),
    spans: ["around", "long"],
    rate: SELDOM,
    only: "kraft",
    eager: true,
    targetOf: (broker) => broker,
  },
});

export const NEW_CONTROLLER = defineTrigger<number>({
  watch: ({ world }, fire) => world.observers.on("ControllerElected", (_, node) => fire(node)),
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
    targetOf: nameOf,
  },
});

export const CONTROLLER_CHOSEN = defineTrigger<number>({
  watch: ({ roles }, fire) => roles.onControllerChosen(fire),
  when: {
    form: "controller is chosen",
    description:
      "A controller's election is committed, and the response is in flight to the winner",
    pattern: /^controller is chosen$/,
  },
});

export const NO_CONTROLLER = defineTrigger<void>({
  watch({ world, roles }, fire) {
    for (const kind of ["NodeKilled", "NodePoweredOff"] as const) {
      world.observers.on(kind, (_, node) => {
        if (roles.controller()?.id === node) fire();
      });
    }
  },
  danger: {
    name: "no-controller",
    description: "the controller died: restart a broker before the next one takes over [C-1 (d)]",
    kinds: ["kill", "power-off", "fast-restart"],
    within: ms(500),
    spans: ["blink", "short", "around"],
    targetOf: () => "any(brokers)",
  },
});

export const BROKER_STARTS = defineTrigger<ObservationOf<"BrokerStarting">>({
  watch: ({ world }, fire) => world.observers.on("BrokerStarting", fire),
  danger: {
    name: "broker-starts",
    description: "a broker starts and is about to register: target it [ZK-10]",
    kinds: ["kill", "fast-restart", "pause", "partition", "clog", "latency"],
    within: ms(100),
    spans: DOWN,
    targetOf: ({ broker }) => brokerName(broker),
  },
});

export const BROKER_REGISTERED = defineTrigger<ObservationOf<"BrokerRegistered">>({
  watch: ({ world }, fire) => world.observers.on("BrokerRegistered", fire),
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
    targetOf: ({ broker }) => `any(${brokerName(broker)}, controller)`,
  },
});
