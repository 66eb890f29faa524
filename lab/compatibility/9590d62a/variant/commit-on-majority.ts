import { defineVariant } from "kafka-trial";

// Unsafe: the controller may elect an ISR member that was not in the majority.
export default defineVariant({
  name: "commit-on-majority",
  highWatermark({ replicas }) {
    const ends = replicas.map((replica) => replica.logEndOffset).sort((a, b) => b - a);
    return Math.min(...ends.slice(0, Math.floor(replicas.length / 2) + 1));
  },
});
