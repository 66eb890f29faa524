/** Selects the events of a trial that can explain why a harm became likely at some time. */
import type { TimelineEvent, TrialResult } from "../../../trial/result.ts";
import { followClosely } from "../../../trial/story/event-log.ts";
import type { Trial } from "../../../trial/trial.ts";
import { narrateApplicationEvent } from "../log/application-events.ts";

/** One record takes about this many steps, from its send to its acknowledgment. */
const RECORD_STEPS = 5;

/** Call it before the trial starts. `partition` is a name such as `orders-0`. */
export function watchLandmarks({ world }: Trial, partition: string | null): void {
  followClosely(world, {
    partition,
    zooKeeper: false,
    until: Infinity,
    describe: narrateApplicationEvent,
  });
}

/** Records flow all the time, so only their first steps after another event are kept. */
export function landmarksOf({ narrative }: TrialResult): TimelineEvent[] {
  let steps = 0;
  return narrative.flatMap(({ at, description, kind, isMinor }) => {
    if (isMinor || kind === "harm" || kind === "finding") return [];
    steps = kind === "record" ? steps + 1 : 0;
    return steps > RECORD_STEPS ? [] : [{ at, description }];
  });
}
