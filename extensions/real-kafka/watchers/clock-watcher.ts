/** Emits an observation when a KRaft node's clock is set back, which stalls its timers. [KRA-8] */
import type { QuorumClockSetBack } from "../../../src/model/kafka/quorum/observations.ts";
import { BackwardJumps } from "../../../src/model/kafka/quorum/wall-timer.ts";
import type { Watcher } from "../nodes/real-machine.ts";

export function withClock(watcher: Watcher): Watcher {
  let look = () => {};
  return {
    ...watcher,
    started(context) {
      const backwardJumps = new BackwardJumps();
      look = () => {
        const by = backwardJumps.look(context.wallMillis());
        const fact: QuorumClockSetBack = { kind: "QuorumClockSetBack", name: context.name, by };
        if (by > 0) context.observe(fact);
      };
      watcher.started(context);
    },
    turnEnded() {
      look();
      watcher.turnEnded();
    },
  };
}
