/** Takes the counterexamples of `trial explore` to real Kafka. */
import { afterAll, expect, test } from "vitest";
import { missingTools } from "../../extensions/real-kafka/install/required-tools.ts";
import { missing } from "../../extensions/runtime/jvm/testing/missing.ts";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

const hasImages = missing === "" && missingTools().length === 0 && process.arch === "x64";

test
  .skipIf(!hasImages)
  .each([
    "--set acks=1",
    "--set enable.idempotence=false --faults 1",
    "--set min.insync.replicas=1 --also wipe-disk --faults 2",
  ])(
  "real Kafka confirms the counterexample for %s",
  async (flags) => {
    expect((await folder.trial("explore", "--kafka", "4.4", ...flags.split(" "))).code).toBe(1);
    const { out } = await folder.trial("replay", "store/latest/failure.json", "--confirm");
    expect(out).toMatch(/^CONFIRMED/m);
  },
  1_200_000,
);
