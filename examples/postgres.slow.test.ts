import { expectTrial } from "kafka-trial/testing";
import { describe, test } from "vitest";
import { isMissing } from "../extensions/services/databases/testing/scenarios.ts";

const BUGS = [
  ["early-event", "invoiced"],
  ["skipped-row", "announced"],
  ["lost-update", "counted"],
] as const;

describe.skipIf(isMissing("postgres"))("with real Postgres", () => {
  test.for(BUGS)("%s fails, and passes once it is fixed", ([bug, check]) => {
    const { seed } = expectTrial(`examples/postgres/${bug}.yaml`, { seeds: 30 }).toViolate(check);
    expectTrial(`examples/postgres/${bug}-fixed.yaml`, { seeds: [seed] }).toHold();
  });
});
