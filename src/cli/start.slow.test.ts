/** `npm start` shows real runs on one screen. */
import { afterAll, expect, test } from "vitest";
import { start } from "./start.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

function started(seeds, variant = null) {
  let out = "";
  const code = start(
    { out: (text) => (out += text), cwd: folder.path, color: false, extensions: [] },
    seeds,
    variant,
  );
  return { code, out, lines: out.trimEnd().split("\n") };
}

test("fits one screen, and its commands reproduce the loss and the counterexample", async () => {
  const { code, out, lines } = started(2);
  expect(code).toBe(0);
  // npm prints four lines of its own, and a terminal gets one of progress.
  expect(lines.length).toBeLessThanOrEqual(25);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(out.match(/held: 2 trials, [1-9]\d* faults/g)).toHaveLength(6);
  expect(out).toMatch(/Reached +[1-9]\d* quorum elections/);
  const again = await folder.trial(.../Reproduce +npx --no -- trial (.*)/.exec(out)[1].split(" "));
  expect(lines).toContain(again.out.split(";")[0]);
  expect(again.out).toMatch(/records were lost.*trial explain/s);
  expect(out).toMatch(/^VIOLATED .*\n +leader ISR +b1 +b2 +b3\n/m);
  const replayed = await folder.trial(.../Replay +npx --no -- trial (.*)/.exec(out)[1].split(" "));
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringContaining("identical to the")]);
});

test("a planted bug takes the first line, and its trials count for no guarantee", () => {
  const { code, out } = started(1, "acknowledge-before-commit");
  expect([code, out.split(" ")[0]]).toEqual([1, "VIOLATED"]);
  expect(out).not.toContain("held");
});
