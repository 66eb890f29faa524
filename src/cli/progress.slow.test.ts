/** The line that a long campaign prints while it runs. */
import { afterAll, expect, test, vi } from "vitest";
import { Trial } from "../trial/trial.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
folder.write(
  "crash.yaml",
  `name: crash
duration: 3s
topics: [{ name: orders }]
producers: [{ rate: 5 }]
faults: [{ kill: leader(orders-0), at: 1s, for: 1s }]`,
);

test.each([
  ["--seeds 1..3", "no failures"],
  ["--seeds 1..3 --fail-on outage>1ms", "2 failures"],
  ["--seeds 1..3 --set expect=known-bug", "2 failures"],
  ["--seeds 1..2 --with acks=1,all --fail-on outage>1ms", "3 failures"],
])("before the last trial of a campaign with %s, it counts %s", async (flags, count) => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  const { run } = Trial.prototype;
  const spy = vi.spyOn(Trial.prototype, "run").mockImplementation(function (this: Trial) {
    vi.advanceTimersByTime(10_000);
    return run.call(this);
  });
  try {
    const { err } = await folder.trial(...`campaign ./crash.yaml --workers 0 ${flags}`.split(" "));
    expect(err).toMatch(new RegExp(`^(2/3|3/4) trials  ${count}  `, "m"));
  } finally {
    spy.mockRestore();
    vi.useRealTimers();
  }
});
