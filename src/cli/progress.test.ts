import { afterEach, expect, test, vi } from "vitest";
import { Progress } from "./progress.ts";

afterEach(() => vi.useRealTimers());

function progressDuring(ms, terminal) {
  vi.useFakeTimers();
  const written = [];
  const io = { terminal, now: Date.now, err: (text) => written.push(text) };
  const summary = { trials: 0, events: 0, failures: [], end: null };
  const requirements = { unmet: 3 };
  const progress = new Progress({ io, summary, requirements, total: 200_000, budgetMs: null });
  progress.start();
  Object.assign(summary, { trials: 100_000, events: 9e9 });
  vi.advanceTimersByTime(ms);
  progress.stop();
  return written;
}

test("a terminal gets a bar and the failures in one line, which is cleared at the end", () => {
  const written = progressDuring(2000, true);
  expect(written.at(-2)).toContain("[##########----------] 100,000/200,000 trials  3 failures");
  expect(written.at(-1)).toMatch(/\[K$/);
  expect(written.join("")).not.toContain("\n");
});

test("a log gets a line every ten seconds", () => {
  const line = expect.stringMatching(/^100,000\/200,000 trials {2}3 failures .* events\/s\n$/);
  expect(progressDuring(25_000, false)).toEqual([line, line]);
});
