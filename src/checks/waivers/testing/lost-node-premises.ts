/** For the waivers about nodes that never return: the same situation with and without a premise. */

import { Stream } from "../../testing/stream.ts";
import { emit, type PremiseCases, stall, waiverOf } from "./premises.ts";

const cluster = (): Stream => new Stream().committed("a", "b");
const alone = (): Stream => cluster().isr(1, 1, [1]).lead(1, 1, [1]);

function kill(stream: Stream, broker: number, isPermanent = true): Stream {
  const fault = { kind: "kill", duration: null, ...(isPermanent && { isPermanent }) };
  return emit(stream, "FaultStarted", { fault, targets: [`b${broker}`] }, 10 + broker).kill(broker);
}
const goneWith = (stream: Stream): string | null =>
  waiverOf(stream, "lost-write", { offset: 2, record: "c" });

export const LOST_NODE_PREMISES: PremiseCases = {
  "copies-on-lost-brokers": {
    "the broker never returns": (premise) => goneWith(kill(alone().write(1, "c"), 1, premise)),
    "no other broker has the record": (premise) => {
      const stream = alone().write(1, "c");
      return goneWith(kill(premise ? stream : stream.fetch(2, 1), 1));
    },
  },
  "needs-lost-nodes": {
    "the broker never returns": (premise) => stall(kill(alone(), 1, premise)),
    "no other replica may lead": (premise) => stall(kill(premise ? alone() : cluster(), 1)),
  },
};
