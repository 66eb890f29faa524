import { describe, expect, it } from "vitest";
import { PLACE } from "../../testing/cluster-stream.ts";
import { Stream } from "../../testing/stream.ts";

/** A completed reassignment from [1, 2, 3] to [1, 2]. Broker 3 still has its replica. */
function moved(): Stream {
  const of = { broker: 3, ...PLACE, replicas: [1, 2] };
  const lists = { addingReplicas: [], removingReplicas: [3], replaces: false };
  return new Stream()
    .committed("a")
    .state({ kind: "ReassignmentStarted", ...of, ...lists })
    .isr(1, 1, [1, 2])
    .state({ kind: "ReassignmentCompleted", ...of });
}

/** A further reassignment that does not name broker 3. */
function movedAgain(stream: Stream, replaces = false): Stream {
  const of = { broker: 3, ...PLACE, replicas: [2, 1] };
  return stream
    .state({
      kind: "ReassignmentStarted",
      ...of,
      addingReplicas: [],
      removingReplicas: [],
      replaces,
    })
    .state({ kind: "ReassignmentCompleted", ...of });
}

/** The findings when the next fault starts, `seconds` later. */
const later = (stream: Stream, seconds: number) =>
  stream
    .wait(seconds)
    .fault("reset", "b2")
    .caught.filter((name) => name === "RemovedReplicasGo");

describe("RemovedReplicasGo", () => {
  it("catches a replica that stays [CTL-84]", () => {
    expect(later(moved(), 3)).toEqual([]);
    expect(later(moved(), 30)).toEqual(["RemovedReplicasGo"]);
    expect(later(moved().delete(3), 30)).toEqual([]);
  });

  it("catches a replica that stays after a cancellation", () => {
    const lists = { replicas: [1, 2, 3], addingReplicas: [3], removingReplicas: [] };
    const adding = new Stream()
      .committed("a")
      .state({ kind: "ReassignmentStarted", broker: 3, ...PLACE, ...lists, replaces: false });
    expect(later(movedAgain(adding, true), 30)).toEqual(["RemovedReplicasGo"]);
  });

  it("lets a later reassignment neither end nor revive the duty to delete", () => {
    expect(later(movedAgain(moved()), 30)).toEqual(["RemovedReplicasGo"]);
    expect(later(movedAgain(moved().elect(2, 2)), 30)).toEqual([]);
  });

  it("exempts a broker that restarted, and a controller failover", () => {
    expect(later(moved().kill(3).restart(3, 1), 30)).toEqual([]);
    expect(later(moved().elect(2, 2), 30)).toEqual([]);
  });
});
