/** States that the clock of a node of KRaft is set back, which stops its timers [KRA-8]. */
import type { QuorumClockSetBack } from "../model/kafka/quorum/observations.ts";
import { SetBacks } from "../model/kafka/quorum/wall-timer.ts";
import type { Watcher } from "./real-machine.ts";

export function withClock(watcher: Watcher): Watcher {
  let look = () => {};
  return {
    ...watcher,
    began(context) {
      const setBacks = new SetBacks();
      look = () => {
        const by = setBacks.look(context.wallMillis());
        const fact: QuorumClockSetBack = { kind: "QuorumClockSetBack", name: context.name, by };
        if (by > 0) context.observe(fact);
      };
      watcher.began(context);
    },
    turned() {
      look();
      watcher.turned();
    },
  };
}
