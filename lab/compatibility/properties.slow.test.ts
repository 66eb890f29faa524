/** Properties that passed with f60f75c6. They still pass, unless that pass was wrong. */
import fc from "fast-check";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { trialProperty, workloads } from "../../entries/fast-check.ts";
import { TestFolder } from "../../entries/testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());
afterEach(() => vi.restoreAllMocks());

const kill = { kill: "b1", at: "1s", for: "500ms" };

function check(parts: object, returned: unknown, options: object = {}) {
  const stderr = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const property = trialProperty(
    { faults: [kill], workload: workloads({ duration: "3s" }), ...parts },
    () => returned as boolean,
    { cwd: folder.path, ...options },
  );
  const { failed, errorInstance } = fc.check(property, { seed: 1, numRuns: 1, endOnFailure: true });
  return { failed, error: String(errorInstance), warnings: stderr.mock.calls.join() };
}

test.each([
  [{ settings: { "retention.ms": 86_400_000 } }, true, "has no effect"],
  [{ faults: [kill, { kill: "b2", at: "1m" }] }, true, "never fired"],
  [{ faults: [kill, { kill: "b2", when: "isr(orders-0) is 9" }] }, true, "never fired"],
  [{ actions: [{ at: "1m", elect: "preferred" }] }, true, "never ran"],
  [{}, 1, "not 1"],
  [{}, { seen: 1 }, "not an object"],
])("%j with the result %j warns, and fails on request", (parts, returned, text) => {
  const message = expect.stringContaining(text);
  expect(check(parts, returned)).toMatchObject({ failed: false, warnings: message });
  expect(check(parts, returned, { failOnUnused: true })).toMatchObject({ error: message });
});

test.each([
  [{ faults: [{ "crash-point": "b1", at: "1s", nth: 999_999 }] }, true, "did not reach that write"],
  [{}, 0, "not 0"],
  [{}, null, "not null"],
  [{}, () => false, "must return true"],
])("%j with the result %j fails, because nothing was checked", (parts, returned, text) => {
  expect(check(parts, returned).error).toContain(text);
});
