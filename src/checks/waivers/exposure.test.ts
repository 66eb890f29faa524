/** The share of a trial in which a finding would have been waived. */
import { expect, it } from "vitest";
import { Stream } from "../testing/stream.ts";

/** Samples a fault phase of 10 s, in the middle of which `happens` runs. */
function exposure(stream: Stream, happens: (stream: Stream) => void) {
  const { at: start, waivers } = stream;
  waivers.faultsStarted(start);
  happens(stream.wait(5));
  stream.at = start;
  waivers.faultsEnded(stream.wait(10).at);
  return waivers.exposure();
}

it("nothing is exempt while no waiver is open", () => {
  const none = { exempt: 0, total: 40 };
  const duplicate = { exempt: 0, total: 0 };
  expect(exposure(new Stream().committed("a"), () => {})).toEqual({
    loss: none,
    stall: none,
    duplicate,
  });
});

it("a stall is exempt from the moment that its waiver opens", () => {
  const { loss, stall } = exposure(new Stream().committed("a"), (stream) => {
    stream.isr(1, 0, [1, 2, 3]).fault("bit-rot", "b1");
  });
  expect([loss.exempt, stall.exempt]).toEqual([0, 20]);
});

it("a loss is exempt only if the waiver covers the newest committed record", () => {
  const exempt = (recordsLeft: number): number =>
    exposure(new Stream().committed("a", "b").isr(1, 1, [1]).write(1, "uncommitted"), (stream) => {
      stream.powerOff(1).restart(1, recordsLeft);
    }).loss.exempt;
  expect([exempt(1), exempt(2)]).toEqual([20, 0]);
});

it("duplicates are counted among the retried acks=all records", () => {
  const producers = [
    { name: "p1", acks: -1, idempotent: true, maxInFlight: 5 },
    { name: "p2", acks: -1, idempotent: false, maxInFlight: 1 },
  ] as const;
  const { duplicate } = exposure(new Stream({ producers }).committed("a", "b", "c"), (stream) => {
    stream.sent("p1", "a").acknowledged("p1", "a", 0);
    stream.sent("p1", "b", 2).acknowledged("p1", "b", 1);
    stream.sent("p2", "c", 2).acknowledged("p2", "c", 2);
  });
  expect(duplicate).toEqual({ exempt: 1, total: 2 });
});
