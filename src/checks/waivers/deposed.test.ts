/** Records that only a stale leader committed [REP-121]. */
import { describe, expect, it } from "vitest";
import { historyFinding, Stream } from "../testing/stream.ts";

describe("a record that only a stale leader committed, and that a later leader still had", () => {
  /**
   * Broker 2 took over without "b" and "c". Broker 3 then leads with both, but cannot commit them
   * alone.
   */
  const inherited = (uncleanLeaderElection = false) => {
    const stream = new Stream({ topic: { uncleanLeaderElection } }).committed("a");
    stream.write(1, "b").write(1, "c").fetch(2, 1).fetch(3, 1).isr(2, 1, [2, 3]);
    stream.lead(2, 1, [2, 3]).powerOff(2).restart(2, 1).commit(1, 3);
    return stream.isr(3, 2, [3]).lead(3, 2, [3]);
  };
  const again = (stream: Stream) => stream.isr(-1, 3, [3]).isr(3, 4, [3]).lead(3, 4, [3]);
  /** The clauses for the loss of "b" and of "c". */
  const clauses = (stream: Stream) => {
    const lost = (record: string, offset: number) =>
      stream.clauseOf(historyFinding("lost-write", stream.at, { record, offset }));
    return [lost("b", 1), lost("c", 2)];
  };

  it("is lost when that leader loses power as the last member of the ISR [C-9]", () => {
    const failed = (left: number) => again(inherited().powerOff(3).restart(3, left));
    expect(clauses(failed(1))).toEqual(["C-9", "C-9"]);
    expect(clauses(failed(2))).toEqual([null, "C-9"]);
    expect(clauses(again(inherited().kill(3).restart(3, 1)))).toEqual([null, null]);
  });

  it("is lost whether that broker keeps leading or one of its followers takes over [C-9]", () => {
    const stream = inherited().powerOff(3).restart(3, 1);
    expect(clauses(stream)).toEqual(["C-9", "C-9"]);
    stream.follow(1, 3, 2).truncate(1, 1).isr(3, 2, [3, 1]).isr(1, 3, [1]).lead(1, 3, [1]);
    expect(clauses(stream)).toEqual(["C-9", "C-9"]);
  });

  it("is lost in a hole in that leader's log [C-1]", () => {
    const stream = again(
      inherited()
        .powerOff(3)
        .load(3, 3, [{ from: 1, to: 2 }]),
    );
    expect(clauses(stream)).toEqual(["C-1", null]);
  });

  it("is lost by the unclean election of a replica without it [C-8]", () => {
    const elected = (broker: number, enabled: boolean) => {
      const stream = inherited(enabled).kill(3).isr(-1, 3, [3]);
      return clauses(stream.isr(broker, 4, [broker]).lead(broker, 4, [broker]));
    };
    expect(elected(2, true)).toEqual(["C-8", "C-8"]);
    expect(elected(2, false)).toEqual([null, null]);
    // Broker 1 committed them itself.
    expect(elected(1, true)).toEqual([null, null]);
  });
});
