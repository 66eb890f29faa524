/** A seeded sample of the services of `npm run bench -- generated-services`. */
import { expect, test } from "vitest";
import { defectsOf, generate } from "./choices.ts";
import { verdictOf } from "./verdict.ts";

test.each(generate("1", 4))("the verdict follows from %j", { timeout: 300_000 }, (choices) => {
  const { status, reason } = verdictOf(choices);
  expect(status, reason).toBe(defectsOf(choices).length === 0 ? "passed" : "violated");
});
