/** Dangerous moments of in-sync replicas: as leaders ask for a change, and as it is committed. */

import { brokerName } from "../../observe/state/roles.ts";
import type { Observation } from "../../sim/index.ts";
import { CRASHES, DOWN, type Kafka, type Moment, moment, ms, ofPartition } from "./moment.ts";

export const ISR_OF_ONE = moment<Kafka<"IsrCommitted">>({
  watch: ({ world }, come) =>
    world.observers.on<Kafka<"IsrCommitted">>("IsrCommitted", (fact) => {
      if (fact.isr.length === 1) come(fact);
    }),
  danger: {
    name: "isr-of-one",
    description: "an ISR shrank to one: strike this last member [C-9]",
    kinds: [...CRASHES, "lying-fsync"],
    within: ms(200),
    spans: DOWN,
    whom: ({ isr }) => brokerName(isr[0] as number),
  },
});

export const SMALLER_ISR_ASKED = moment<Kafka<"IsrProposed">>({
  watch: ({ world }, come) =>
    world.observers.on<Kafka<"IsrProposed">>("IsrProposed", (fact) => {
      if (fact.proposed.length < fact.isr.length) come(fact);
    }),
  danger: {
    name: "isr-shrinks",
    description: "a leader asks for a smaller ISR: strike it, or the controller that decides on it",
    kinds: [...CRASHES, "reset", "clog"],
    within: ms(20),
    spans: DOWN,
    // Whoever writes it: the controller, or before AlterPartition the leader itself.
    whom: ({ broker }) => `any(controller, ${brokerName(broker)})`,
  },
});

export const LARGER_ISR_ASKED = moment<Kafka<"IsrProposed">>({
  watch: ({ world }, come) =>
    world.observers.on<Kafka<"IsrProposed">>("IsrProposed", (fact) => {
      if (fact.proposed.length > fact.isr.length) come(fact);
    }),
  danger: {
    name: "isr-grows",
    description:
      "a follower joins the ISR: strike the leader, the controller, or the one that joins [C-33]",
    kinds: [...CRASHES, "reset"],
    within: ms(20),
    spans: DOWN,
    whom({ isr, proposed, broker }) {
      const joining = proposed.find((id) => !isr.includes(id)) ?? broker;
      return `any(${brokerName(broker)}, ${brokerName(joining)}, controller)`;
    },
  },
});

/** The number of in-sync replicas has changed, and is as `is` says. */
function isrMoment(
  form: string,
  description: string,
  becomes: string,
  is: (size: number, before: number, asked: number) => boolean,
): Moment {
  return moment<void>({
    watch({ world, roles }, come, [topic, partition, asked]) {
      let before = 0;
      const look = () => {
        const size = roles.isr(topic as string, Number(partition)).length;
        if (size === before) return;
        const now = is(size, before, Number(asked));
        before = size;
        if (now) come();
      };
      look();
      for (const kind of ["IsrCommitted", "BecameLeader", "ZkApplied"]) {
        world.observers.on<Observation>(kind, look);
      }
    },
    when: { form, description, pattern: ofPartition("isr", becomes) },
  });
}

export const ISR_IS = isrMoment(
  "isr(orders-0) is 1",
  "The in-sync replicas have become so many",
  "is (\\d+)",
  (size, _before, asked) => size === asked,
);

export const ISR_SHRINKS = isrMoment(
  "isr(orders-0) shrinks",
  "A replica has left the ISR",
  "shrinks",
  (size, before) => size < before,
);

export const ISR_GROWS = isrMoment(
  "isr(orders-0) grows",
  "A replica has joined the ISR",
  "grows",
  (size, before) => size > before && before > 0,
);
