/** Compares the model with Kafka's own classes, if a JDK and Maven are available. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import { sized, soakSeed } from "../../../src/util/testing/samples.ts";
import { compareByRandom, type RandomComparisonOptions } from "./compare.ts";
import { SUBJECTS } from "./subjects.ts";

const compare = (
  options: Pick<RandomComparisonOptions, "subject" | "release"> & Partial<RandomComparisonOptions>,
) =>
  compareByRandom({
    ...{ seed: `${soakSeed ?? "test"}`, steps: sized(1_600, 20_000), variant: null, all: false },
    helpers: join(import.meta.dirname, "java"),
    say: () => {},
    ...options,
  });

const missing = await compare({
  subject: SUBJECTS[0] as (typeof SUBJECTS)[number],
  release: "3.9.2",
  steps: 1,
}).then(
  () => null,
  (error: unknown) => {
    if (error instanceof CannotRunKafka) return error.message.split("\n")[0];
    throw error;
  },
);

describe.skipIf(missing !== null)(`Kafka's own classes (${missing ?? "Java is available"})`, () => {
  const all = SUBJECTS.flatMap((subject) =>
    Object.keys(subject.releases).map((release) => ({ name: subject.name, subject, release })),
  );
  it.each(all)(
    "$name of $release agrees",
    async ({ subject, release }) => {
      const { agreed, found } = await compare({ subject, release });
      expect(found.map(({ story, difference }) => ({ story, difference }))).toEqual([]);
      expect(agreed).toBeGreaterThanOrEqual(1_600);
    },
    120_000,
  );

  it.each([
    ["groups", "offset-commit-unfenced", "a"],
    ["log", "epoch-cache-survives-truncation", "epochs"],
    ["quorum", "quorum-state-is-not-stored", "leader"],
  ])(
    "%s detects the variant %s",
    async (name, variant, field) => {
      const subject = SUBJECTS.find((one) => one.name === name) as (typeof SUBJECTS)[number];
      const { found } = await compare({ subject, release: "3.9.2", variant, steps: 100_000 });
      expect(found[0]?.difference.fields).toContain(field);
    },
    120_000,
  );

  it("consumer-groups detects a coordinator that does not wait for revocations", async () => {
    const subject = SUBJECTS.find(
      ({ name }) => name === "consumer-groups",
    ) as (typeof SUBJECTS)[number];
    const { found } = await compare({
      subject,
      release: "4.4.0",
      variant: "revocation-not-awaited",
    });
    expect(found[0]?.difference.fields).toContain("has");
  }, 120_000);

  it("reports a wrong decision with only the steps needed to reproduce it", async () => {
    const subject = SUBJECTS.find(({ name }) => name === "controller") as (typeof SUBJECTS)[number];
    const variant = "fenced-broker-stays-in-isr";
    const { found } = await compare({ subject, release: "3.9.2", variant });
    expect(found).toHaveLength(1);
    expect(found[0]?.difference.fields).toContain("isr");
    expect(found[0]?.story.length).toBeLessThan(15);
  }, 120_000);
});
