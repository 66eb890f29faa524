/** Compares the stored matrix, the claims and the manual with the exhaustive search. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { exploreWith } from "../../src/api/explore/explore.ts";
import { packageRoot } from "../../src/campaign/library.ts";
import { waiversOf } from "../../src/checks/waivers/table.ts";
import { isKnownBug } from "../../src/explore/engine/answer.ts";
import { sized } from "../../src/util/testing/samples.ts";
import { CLAIMS } from "../../src/validate/claims/catalogue.ts";
import { questionOf } from "../../src/validate/claims/cell-question.ts";
import { exploreCells } from "../../src/validate/claims/explore-cells.ts";
import { needsOnlyPauses } from "../../src/validate/claims/explored-cell.ts";
import { cellName, cellsOf, matrixCells } from "../../src/validate/claims/matrix.ts";
import { cellLabel } from "../../src/validate/claims/matrix-labels.ts";
import { readMeasured } from "../../src/validate/claims/measured.ts";
import { PLANE_ROWS, planeCellsOf } from "../../src/validate/claims/planes.ts";

const { matrices, planes } = readMeasured();
const cwd = mkdtempSync(join(tmpdir(), "claims-"));
afterAll(() => rmSync(cwd, { recursive: true }));

describe.each([
  ...Object.entries(matrices).map(([kafka, { cells }]) => [kafka, cells, matrixCells(kafka)]),
  ["the control planes", planes.cells, PLANE_ROWS.flatMap(planeCellsOf)],
])("the stored matrix of %s", (_, stored, cells) => {
  const searched = cells.filter(
    (cell) => stored[cell.name].loss === null && questionOf(cell) !== null,
  );

  it("has a result of the search wherever that applies", () => {
    // With acks=0, the search's loss needs a delay in the network, which a pause does not cause.
    const applicable = searched.filter(({ acks, failure }) => acks !== "0" || failure !== "pause");
    expect(applicable.filter(({ name }) => stored[name].explored === undefined)).toEqual([]);
  });

  // A cell takes a second or two, so only the soak repeats all of them.
  it.each(searched.filter((_, index) => sized(index === 39, true)))(
    "matches the search for $name",
    async (cell) => {
      const { explored, ...sample } = stored[cell.name];
      const measured = await exploreCells([cell], { [cell.name]: sample });
      expect(measured[cell.name].explored).toEqual(explored);
    },
  );
});

it("a loss counts for pauses only if no isolated broker has to keep serving", () => {
  const write = { step: "write b1", isFault: false };
  const isolate = { step: "isolate b1", isFault: true };
  expect(needsOnlyPauses({ steps: [write, isolate] })).toBe(true);
  expect(needsOnlyPauses({ steps: [isolate, write] })).toBe(false);
});

it("the manual's table matches the stored matrix", () => {
  const page = readFileSync(join(packageRoot(), "docs/reference/guarantees.md"), "utf8");
  for (const line of page.match(/^\| (all|1|0) \|.*/gm)) {
    const [acks, minimums, election, ...labels] = line
      .slice(2, -2)
      .replaceAll("`", "")
      .split(" | ");
    for (const minInsyncReplicas of minimums === "any" ? [1, 2, 3] : minimums.split(" or ")) {
      const row = { acks, replicationFactor: 3, minInsyncReplicas, unclean: election !== "no" };
      expect(
        labels.map((label) => waiversOf(label)[0]?.clause ?? label),
        line,
      ).toEqual(cellsOf(row).map((cell) => cellLabel(matrices["4.4"].cells[cellName(cell)])));
    }
  }
});

describe("the claims", () => {
  const factOf = (id) => CLAIMS.find((claim) => claim.id === id).fact;

  function search({ powerLosses = 0, ...options }) {
    const atMost = { "power-off": powerLosses, "wipe-disk": 0 };
    const [{ verdict, rows, timeouts }] = exploreWith(
      { kafka: "4.4", faults: 2, atMost, cwd, ...options },
      [],
      false,
    ).answers;
    expect(verdict).not.toBe("unknown");
    return [...rows, timeouts].flatMap((row) => row.counterexamples);
  }

  it.each([
    ["C-5", { set: { acks: 0 }, failOn: ["duplicate"] }],
    [
      "C-11",
      { set: { "flush.messages": 1 }, only: ["power-off"], powerLosses: 2, failOn: ["loss"] },
    ],
    ["C-34", { only: ["stop", "elect"], failOn: ["loss"] }],
    ["K-30", { powerLosses: 1, failOn: ["loss"] }],
  ])("%s has no counterexample with two faults", (_, options) => {
    expect(search(options)).toEqual([]);
  });

  it.each([
    ["one request in flight", { "max.in.flight.requests.per.connection": 1 }],
    ["retries=0", { retries: 0 }],
  ])("C-23 admits the reordering with %s", (phrase, set) => {
    expect(
      search({ set: { "enable.idempotence": false, ...set }, faults: 1, failOn: ["reorder"] }),
    ).not.toEqual([]);
    expect(factOf("C-23")).toMatch(new RegExp(`even with [^.]*${phrase}`));
  });

  it("C-38 names every known bug that harms the default producer", () => {
    const found = search({});
    expect(found.some(isKnownBug)).toBe(true);
    for (const { cause } of found) expect(factOf("C-38")).toContain(cause);
  });
});
