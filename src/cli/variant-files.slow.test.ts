import { readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeEach, expect, it } from "vitest";
import { scenarioText } from "../trial/variant/testing/trials.ts";
import { TestFolder } from "./testing/captured.ts";

const folder = new TestFolder();
afterAll(() => rmSync(folder.path, { recursive: true }));
const copies = (count) => folder.write("copies.ts", `export const COPIES: number = ${count};`);
const json = async (...argv) => JSON.parse((await folder.trial(...argv, "--json")).out);
const RUN = ["run", "short.yaml", "--seed", "1", "--variant", "mine.ts"];
const CAMPAIGN = [
  "campaign",
  "short.yaml",
  "--seeds",
  "1..2",
  "--workers",
  "0",
  "--variant",
  "./mine.ts",
];

beforeEach(() => {
  rmSync(join(folder.path, "store"), { recursive: true, force: true });
  folder.write("short.yaml", scenarioText());
  copies(2);
  folder.write(
    "mine.ts",
    `import { defineVariant } from "kafka-trial";
import { COPIES } from "./copies.js";
export default defineVariant({
  name: "mine",
  highWatermark: ({ replicas }, kafka) => COPIES === 0 ? kafka() :
    replicas.toSorted((a, b) => b.logEndOffset - a.logEndOffset)[COPIES - 1].logEndOffset,
});`,
  );
});

it("replays a variant's failure, and says if its code has changed or is gone", async () => {
  const { failureFile } = await json(...RUN);
  expect(await json("replay", failureFile)).toMatchObject({
    status: "violated",
    replay: { sameFingerprint: true, sameVariant: true },
  });
  copies(1);
  expect((await folder.trial("replay", failureFile)).out).toMatch(
    /Changed\s+\S*mine.ts\s+has\s+changed/,
  );
  rmSync(join(folder.path, "mine.ts"));
  expect((await folder.trial("replay", failureFile)).err).toMatch(/cannot find its variant/);
});

it("compares a campaign with Kafka, and resumes it only with the same code", async () => {
  const { variantComparison } = await json(...CAMPAIGN);
  expect(variantComparison.measures[0]).toMatchObject({
    measure: "lost",
    kafka: { max: 0 },
    higher: 2,
  });
  const journal = `store/campaigns/${readdirSync(join(folder.path, "store/campaigns"))[0]}`;
  const lines = readFileSync(join(folder.path, journal), "utf8").split("\n");
  folder.write(journal, `${lines.slice(0, 2).join("\n")}\n`.replace(/"pid":\d+/, '"pid":99999999'));
  const resume = ["campaign", "--resume", journal, "--workers", "0", "--run-code"];
  copies(1);
  expect((await json(...resume)).error.message).toMatch(/has changed since the campaign began/);
  copies(2);
  expect((await json(...resume)).variantComparison).toEqual(variantComparison);
});

it("does not pass a campaign in which the variant never differed", async () => {
  copies(0);
  const { code, out } = await folder.trial(...CAMPAIGN, "--json");
  expect([code, JSON.parse(out).status]).toEqual([2, "inconclusive"]);
});

it("names the file and line of an exception", async () => {
  copies(9);
  for (const argv of [RUN, CAMPAIGN])
    expect((await json(...argv)).error.message).toMatch(
      /mine.ts:6: highWatermark: threw TypeError/,
    );
});
