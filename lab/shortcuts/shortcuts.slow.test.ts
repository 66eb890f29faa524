/** If a condition fails without a shortcut of ours, it fails or is untested with it. */
import { afterAll, describe, expect, test } from "vitest";
import { TestFolder } from "../../entries/testing/captured.ts";
import { RandomStreams } from "../../src/sim/index.ts";
import { seeds } from "../../src/util/testing/samples.ts";
import { compare } from "./compare.ts";
import { SHORTCUTS } from "./table.ts";

const PAIRS_IN_SOAK = 200;

const folder = new TestFolder();
afterAll(() => folder.remove());

describe.each(SHORTCUTS)("$name", ({ name, generate, inGate }) => {
  const sample = seeds(
    Object.keys(inGate).map(Number),
    Math.ceil(PAIRS_IN_SOAK / SHORTCUTS.length),
  );

  test.each(sample)("earns no pass (pair %i)", { timeout: 600_000 }, async (seed) => {
    const pair = generate(new RandomStreams(String(seed)).stream(name));
    const { compared, wrongPasses } = await compare(pair, folder);
    expect(wrongPasses, JSON.stringify(pair)).toEqual([]);
    expect(compared).toEqual(expect.arrayContaining([...(inGate[seed] ?? [])]));
  });
});

test("the comparison finds a shortcut that halves the data", async () => {
  const scenarioWith = (size) => ({
    duration: "1s",
    capacity: { brokers: { disk: { size: "10MB" } } },
    topics: [{ name: "orders", size }],
    producers: [{ rate: 5 }],
  });
  const pair = { withShortcut: { scenario: scenarioWith("4MB") }, without: scenarioWith("8MB") };
  expect((await compare(pair, folder)).wrongPasses).toEqual(["disk>64%"]);
});
