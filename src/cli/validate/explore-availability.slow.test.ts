/** Tests the questions about availability that need the whole command. */
import { afterAll, expect, it } from "vitest";
import { KAFKA_RELEASES } from "../../scenario/cluster/kafka-release.ts";
import { sized, subset } from "../../util/testing/samples.ts";
import { TestFolder } from "../testing/captured.ts";
import { exploreIn } from "../testing/explore.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const ask = (flags) => exploreIn(folder, `--fail-on unavailable ${flags}`);
const CLUSTERS = KAFKA_RELEASES.flatMap(({ name, modes }) => modes.map((mode) => [name, mode]));

it.each(subset(CLUSTERS, ([kafka]) => kafka === "2.8"))(
  "Kafka %s with %s survives crashes with its default timeouts, if other faults heal",
  async (kafka, mode) => {
    const { screen } = await ask(
      `--kafka ${kafka} --mode ${mode} --only kill --faults ${sized(1, 2)}`,
    );
    expect(screen).toMatch(/^HOLDS .* while 1 broker stays down and all other faults heal/);
  },
  300_000,
);

it("a lasting cut refutes availability, and its replay fails too", async () => {
  const { code, screen } = await ask("--kafka 4.4 --faults 1 --also lasting-cut");
  expect([code, screen]).toEqual([1, expect.stringMatching(/^VIOLATED no write .* b1 is cut off/)]);
  expect(screen).toContain("Reads blocked after 1 fault: hang-disk b1");
  const replayed = await folder.trial("replay", "store/latest/failure.json");
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringContaining("WritesRecover")]);
}, 300_000);

it("five replicas are refuted before a bound is exhausted, and the answer says so", async () => {
  const { code, screen } = await ask(
    "--kafka 4.4 --set replicationFactor=5 --set min.insync.replicas=3 --down 3",
  );
  expect([code, screen]).toEqual([
    1,
    expect.stringMatching(
      /Writes blocked after 3 faults: .* \(may not be the shortest\) Reads no outage/,
    ),
  ]);
}, 300_000);
