/** A seeded sample of the services of `npm run bench -- generated-services`. */
import { expect, test } from "vitest";
import { defectsOf, generate } from "./choices.ts";
import { verdictOf } from "./verdict.ts";

const ALL = generate("1", 60);
const RARE = ["stale-status", "lost-receipt", "ignore-for-refunds"].map((option) =>
  ALL.find((choices) => Object.values(choices).includes(option)),
);

test.each([...new Set([...ALL.slice(0, 4), ...RARE])])(
  "the verdict follows from %j",
  { timeout: 300_000 },
  (choices) => {
    const { status, reason } = verdictOf(choices);
    expect(status, reason).toBe(defectsOf(choices).length === 0 ? "passed" : "violated");
  },
);
