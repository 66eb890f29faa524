/** A trial in which a known bug leaves a gap in b3's log. Only an election of b3 shows it to clients. */
import { defineVariant } from "../variant.ts";
import { shortTrial } from "./trials.ts";

const TIMES = ["200ms", "1100ms", "1200ms", "1300ms", "2s", "7500ms"];

export const HIDDEN_GAP = shortTrial(
  {
    kafka: "4.4",
    duration: "8s",
    producers: [
      {
        config: { acks: "all", "linger.ms": 0 },
        sends: TIMES.map((at) => ({ at, to: "orders-0" })),
      },
    ],
    consumers: [],
    faults: [
      { "slow-disk": "b3", by: "300ms", at: "1900ms", for: "200ms" },
      { "power-off": "b3", at: "2050ms", for: "2s", unsynced: "lost", torn: "never" },
      { stop: "b1", at: "6s", for: "1s" },
    ],
  },
  { "segment.ms": 700 },
);

/** It elects b3 where Kafka elects b2. */
export const ELECTS_LAST = defineVariant({
  name: "elects-last",
  electLeader: ({ candidates, isr }) => candidates.findLast((id) => isr.includes(id)) ?? null,
});
