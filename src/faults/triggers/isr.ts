/** Triggers for ISR changes, when they are proposed and when they are committed. */

import { brokerName } from "../../observe/state/roles.ts";
import type { Observation, ObservationOf } from "../../sim/index.ts";
import {
  CRASHES,
  DOWN,
  defineTrigger,
  ms,
  ofPartition,
  type TriggerDefinition,
} from "./trigger.ts";

export const ISR_OF_ONE = defineTrigger<ObservationOf<"IsrCommitted">>({
  watch: ({ world }, fire) =>
    world.observers.on("IsrCommitted", (fact) => {
      if (fact.isr.length === 1) fire(fact);
    }),
  danger: {
    name: "isr-of-one",
    description: "an ISR shrank to one: target its last member [C-9]",
    kinds: [...CRASHES, "lying-fsync"],
    within: ms(200),
    spans: DOWN,
    targetOf: ({ isr }) => brokerName(isr[0] as number),
  },
});

export const SMALLER_ISR_PROPOSED = defineTrigger<ObservationOf<"IsrProposed">>({
  watch: ({ world }, fire) =>
    world.observers.on("IsrProposed", (fact) => {
      if (fact.proposed.length < fact.isr.length) fire(fact);
    }),
  danger: {
    name: "isr-shrinks",
    description: "a leader proposes a smaller ISR: target it or the controller",
    kinds: [...CRASHES, "reset", "clog"],
    within: ms(20),
    spans: DOWN,
    // The controller writes the ISR, but before AlterPartition the leader did so itself.
    targetOf: ({ broker }) => `any(controller, ${brokerName(broker)})`,
  },
});

export const LARGER_ISR_PROPOSED = defineTrigger<ObservationOf<"IsrProposed">>({
  watch: ({ world }, fire) =>
    world.observers.on("IsrProposed", (fact) => {
      if (fact.proposed.length > fact.isr.length) fire(fact);
    }),
  danger: {
    name: "isr-grows",
    description:
      "a follower joins the ISR: target the leader, the controller or the follower [C-33]",
    kinds: [...CRASHES, "reset"],
    within: ms(20),
    spans: DOWN,
    targetOf({ isr, proposed, broker }) {
      const joining = proposed.find((id) => !isr.includes(id)) ?? broker;
      return `any(${brokerName(broker)}, ${brokerName(joining)}, controller)`;
    },
  },
});

/** A trigger that fires when the size of the ISR changes and `is` accepts the change. */
function isrTrigger(
  form: string,
  description: string,
  becomes: string,
  is: (size: number, before: number, wanted: number) => boolean,
): TriggerDefinition {
  return defineTrigger<void>({
    watch({ world, roles }, fire, [topic, partition, wanted]) {
      let before = 0;
      const look = () => {
        const size = roles.isr(topic as string, Number(partition)).length;
        if (size === before) return;
        const now = is(size, before, Number(wanted));
        before = size;
        if (now) fire();
      };
      look();
      for (const kind of ["IsrCommitted", "BecameLeader", "ZkApplied"] as const) {
        world.observers.on<Observation>(kind, look);
      }
    },
    when: { form, description, pattern: ofPartition("isr", becomes) },
  });
}

export const ISR_IS = isrTrigger(
  "isr(orders-0) is 1",
  "The ISR has changed to this size",
  "is (\\d+)",
  (size, _before, wanted) => size === wanted,
);

export const ISR_SHRINKS = isrTrigger(
  "isr(orders-0) shrinks",
  "A replica has left the ISR",
  "shrinks",
  (size, before) => size < before,
);

export const ISR_GROWS = isrTrigger(
  "isr(orders-0) grows",
  "A replica has joined the ISR",
  "grows",
  (size, before) => size > before && before > 0,
);
