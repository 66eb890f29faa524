import { afterAll, describe, expect, it } from "vitest";
import { TestFolder } from "../testing/captured.ts";

const folder = new TestFolder();
afterAll(() => folder.remove());

describe("trial claims", () => {
  it("shows whether a claim holds, and the command for a counterexample", async () => {
    const { code, out } = await folder.trial("claims", "c-2", "--seeds", "1", "--workers", "0");
    expect(code).toBe(0);
    expect(out).toContain("acks=all means that all replicas have the record.");
    expect(out).toContain("false in general");
    expect(out).toMatch(/npx --no -- trial run scenarios\/claims\/C-2\.yaml --seed \d+/);
  });

  it("--json is one object with claims and their exceptions", async () => {
    const args = ["claims", "C-2", "C-12", "--seeds", "1", "--workers", "0", "--json"];
    const { out } = await folder.trial(...args);
    const { claims } = JSON.parse(out);
    expect(claims).toMatchObject([
      {
        id: "C-2",
        verdict: "false",
        seeds: 0,
        exceptions: [{ clause: "C-2", scenario: "scenarios/claims/C-2.yaml" }],
      },
      { id: "C-12", verdict: "holds", seeds: 1, exceptions: [] },
    ]);
  });

  it("uses the newest Kafka, and older releases only for what the newest cannot show", async () => {
    const args = [
      "claims",
      "C-12",
      "C-44",
      "C-59",
      "C-61",
      "--seeds",
      "1",
      "--workers",
      "0",
      "--json",
    ];
    expect(JSON.parse((await folder.trial(...args)).out)).toMatchObject({
      kafka: "4.4",
      claims: [
        { searches: [{ set: { kafka: "4.4" } }] },
        { exceptions: [{ kafka: "4.4" }] },
        { searches: [{ counterexample: null }], exceptions: [{ kafka: null }, { kafka: null }] },
        { searches: [{ set: { kafka: "3.9" } }, { set: { kafka: "3.9" } }] },
      ],
    });
  });

  it.each(["3.9", "4.4"])("--matrix has Kafka %s", async (kafka) => {
    const { out } = await folder.trial("claims", "--matrix", "--kafka", kafka, "--json");
    expect(JSON.parse(out).matrix.at(-1).command).toContain(` --kafka ${kafka} `);
  });

  it("--matrix says what its clauses mean", async () => {
    const { out } = await folder.trial("claims", "--matrix");
    expect(out).toContain("\n  C-8    a replica outside the ISR was elected\n");
    expect(out).toMatch(/^ {2}ok ≤2 +no loss in an exhaustive search of up to 2 faults, or/m);
    expect(out).not.toMatch(/ {2}ok( {2}|$)/m);
    expect(out).toMatch(/^1 .* {2}C-4 {2}/m);
  });

  it("--matrix shows what was measured, with the command of each cell that lost", async () => {
    const { code, out } = await folder.trial("claims", "--matrix", "--json");
    expect(code).toBe(0);
    const { matrix } = JSON.parse(out);
    expect(matrix.length).toBe(165);
    for (const { verdict, seed, command, explored } of matrix) {
      if (verdict === "held") expect(command).toBe(null);
      else if (seed === null) expect(command).toBe(explored.command);
      else expect(command).toMatch(/^npx --no -- trial run scenarios\/claims\/\S+ --seed /);
    }
  });

  it("--matrix gives a command that reproduces a loss which only the search found", async () => {
    const { matrix } = JSON.parse((await folder.trial("claims", "--matrix", "--json")).out);
    const cell = matrix.find(({ acks, failure }) => acks === "1" && failure === "crash");
    expect(cell).toMatchObject({ verdict: "lost", clause: "C-4", explored: { faults: 1 } });
    const args = cell.command.replaceAll('"', "").split(" ").slice(4);
    expect((await folder.trial(...args)).code).toBe(1);
  });

  it("marks a verdict or a cell that rests on a sample", async () => {
    const { out } = await folder.trial("claims", "C-12", "--seeds", "1", "--workers", "0");
    expect(out).toContain("holds in a sample of 1 trial");
    expect((await folder.trial("claims", "--planes")).out).toMatch(/last ISR member.* {2}sample/);
  });

  it("--planes compares control planes, with the command of each cell that lost", async () => {
    const { code, out } = await folder.trial("claims", "--planes", "--json");
    expect(code).toBe(0);
    const { seeds, planes } = JSON.parse(out);
    expect(seeds).toBeGreaterThanOrEqual(10);
    const last = planes.filter((cell: { failure: string; acks: string; unclean: boolean }) => {
      return cell.failure === "last-power-loss" && cell.acks === "all" && !cell.unclean;
    });
    expect(last.map((cell: { clause: string }) => cell.clause)).toEqual([
      ...["C-9", "C-9", null],
      ...["C-9", "C-9", "K-31"],
    ]);
    expect(last[1].command).toMatch(
      /^npx --no -- trial run scenarios\/claims\/last-power-loss.yaml --seed \d+ --mode kraft --set/,
    );
  });

  it.each([
    [["claims", "C-99"], 'no claim "C-99".'],
    [["claims", "K-40"], 'no claim "K-40".'],
    [["claims", "K-1", "--planes"], "--planes: takes no claims"],
    [["claims", "C-1", "--matrix"], "--matrix: takes no claims"],
    [["claims", "--kafka", "2.8"], "--kafka 2.8: expected 3.9 or newer"],
    [["claims", "--kafka", "4.9"], "unknown Kafka release"],
    [["claims", "--matrix", "--kafka", "4.1"], "no stored measurements; add --seeds"],
    [["claims", "--seeds", "x"], "--seeds x: expected a whole number, at least 1"],
    [["claims", "--workers", "-1"], "--workers -1: expected a whole number, at least 0"],
  ])("%s: 64", async (args, words) => {
    const { code, err } = await folder.trial(...args);
    expect(code).toBe(64);
    expect(err).toContain(words);
  });
});
