/** The examples' bugs are found without their own checks, by `effects: learn`. */
import { readFileSync } from "node:fs";
import { dirname } from "node:path";
import { test } from "vitest";
import { expectTrial } from "../../../entries/testing.ts";

function withoutChecks(file: string): string {
  const text = readFileSync(file, "utf8").replace(/(?<=[ [])\.\//g, `${dirname(file)}/`);
  return text.replace(/^checks:\n( {2}- .*\n)+/m, "effects: learn\n");
}

test.each([
  ["outbox/forgets", "effect-missing"],
  ["payments/twice", "effect-repeated"],
])(
  "%s violates %s",
  (name, check) => {
    expectTrial(withoutChecks(`examples/${name}.yaml`), { seeds: 10 }).toViolate(check);
  },
  120_000,
);

test.each(["outbox/fixed", "payments/fixed"])(
  "%s passes",
  (name) => {
    expectTrial(withoutChecks(`examples/${name}.yaml`), { seeds: 1 }).toHold();
  },
  120_000,
);
