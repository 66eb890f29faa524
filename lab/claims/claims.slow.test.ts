import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { packageRoot, parseSource } from "../../src/campaign/library.ts";
import { inlineRunner } from "../../src/campaign/workers/runners.ts";
import { CATALOGUE } from "../../src/checks/catalogue.ts";
import { resolveScenario } from "../../src/scenario/scenario.ts";
import { subset } from "../../src/util/testing/samples.ts";
import { CLAIMS, exhibitsOf } from "../../src/validate/claims/catalogue.ts";
import {
  claimSource,
  overridesOf,
  scenarioPath,
  showExhibit,
} from "../../src/validate/claims/exhibit.ts";
import { judgeClaims, onRelease } from "../../src/validate/claims/judge.ts";
import {
  cellCommand,
  cellName,
  cellSettings,
  cellsOf,
  lossIn,
  MATRIX_ROWS,
  measureLosses,
} from "../../src/validate/claims/matrix.ts";
import { readMeasured } from "../../src/validate/claims/measured.ts";
import { STORIES } from "../../src/validate/claims/seen.ts";
import { WITNESSES } from "../../src/validate/claims/witnesses.ts";

describe("claims as data", () => {
  it("covers at least 30 of C-1 to C-36 and all of K-1 to K-39, each once", () => {
    const ids = CLAIMS.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    const first = ids.filter((id) => id.startsWith("C-") && Number(id.slice(2)) <= 36);
    expect(first.length).toBeGreaterThanOrEqual(30);
    const kraft = ids.filter((id) => id.startsWith("K-"));
    expect(kraft).toEqual(Array.from({ length: 39 }, (_, i) => `K-${i + 1}`));
  });

  it("searches each KRaft claim in KRaft mode or explains why not", () => {
    for (const { id, searches, unsearched } of CLAIMS.filter((one) => one.id.startsWith("K-"))) {
      expect(searches.length === 0, id).toBe(unsearched !== undefined);
      for (const { scenario, set } of searches) {
        const file = parseSource(claimSource(scenario));
        const resolved = resolveScenario(file, "1", overridesOf(set));
        expect(resolved.scenario.cluster.controllers, `${id}: ${scenario}`).toBeGreaterThan(0);
      }
    }
  });

  it("gives each claim a search or an exhibit, or explains why not", () => {
    for (const { id, truth, searches, exhibits, unsearched } of CLAIMS) {
      if (searches.length + exhibits.length === 0) {
        expect(unsearched, id).toBeDefined();
        continue;
      }
      expect(searches.length + exhibits.length, id).toBeGreaterThan(0);
      if (truth === "false") expect(exhibits.length, id).toBeGreaterThan(0);
      if (truth === "true") expect(searches.length, id).toBeGreaterThan(0);
    }
  });

  it("refers only to existing checks, goals and witnesses, and to valid scenarios", () => {
    const known = [...CATALOGUE.map(({ name }) => name), ...Object.keys(WITNESSES)];
    const all = ["3.9", "4.4"].flatMap((kafka) => CLAIMS.map((claim) => onRelease(claim, kafka)));
    for (const { searches, exhibits } of all) {
      const shown = exhibits.flatMap(({ shows }) => Object.values(shows));
      expect(shown.filter((name) => !known.includes(name))).toEqual([]);
      for (const { checks, never = [], scenario, set } of searches) {
        expect([...checks, ...never].filter((name) => !known.includes(name))).toEqual([]);
        resolveScenario(parseSource(claimSource(scenario)), "1", overridesOf(set));
      }
    }
    for (const row of MATRIX_ROWS) {
      for (const cell of cellsOf(row)) {
        const file = parseSource(claimSource(cell.failure));
        const { scenario } = resolveScenario(file, "1", overridesOf(cellSettings(cell)));
        expect(scenario.topics[0]?.replicationFactor).toBe(cell.replicationFactor);
        expect(scenario.producers[0]?.config.acks).toBe(cell.acks);
      }
    }
  });
});

describe("exhibits reproduce their clause with the stored seed", () => {
  const { exhibits } = readMeasured();
  const all = exhibitsOf(CLAIMS);
  const isFirstOfClause = ({ clause }, i) => all.findIndex((one) => one.clause === clause) === i;
  it.each(subset(all, isFirstOfClause))("$file: $description [$clause]", (exhibit) => {
    const seed = exhibits[exhibit.file]?.seed;
    expect(seed, "run npx --no -- tsx lab/bench/claims/run.ts to find seeds").toBeDefined();
    expect(showExhibit(exhibit, seed as string)).not.toBe(null);
  });

  it("the matrix's minimal counterexamples lose a record", () => {
    const kept = Object.entries(exhibits).filter(([file]) => file.startsWith("matrix-"));
    for (const [file, { seed }] of kept) {
      expect(existsSync(join(packageRoot(), scenarioPath(file))), file).toBe(true);
      const clause = /^matrix-(C-\d+[a-g]?)-/.exec(file)?.[1] as string;
      const shown = ["NoAcknowledgedWriteLost", "NoCommittedRecordLost", "lost-write", "unseen"]
        .map((check) => showExhibit({ clause, description: "", file, shows: { check } }, seed))
        .filter((words) => words !== null);
      expect(shown.length, file).toBeGreaterThan(0);
    }
  });
});

describe("exceptions that a story reproduces on real Kafka", () => {
  it("refers only to existing exhibits and stories", () => {
    const files = exhibitsOf(CLAIMS).map(({ file }) => file);
    for (const [file, story] of Object.entries(STORIES)) {
      expect(files).toContain(file);
      expect(existsSync(join(packageRoot(), "scenarios", "stories", `${story}.txt`)), story).toBe(
        true,
      );
    }
  });
});

describe("checking claims", () => {
  it("C-12 holds, and C-2 and C-18 are false with an exhibit", async () => {
    const claims = CLAIMS.filter(({ id }) => ["C-12", "C-2", "C-18"].includes(id));
    const options = { seeds: 2, kafka: "4.4", runner: inlineRunner() };
    const judged = await judgeClaims(claims, readMeasured(), options);
    expect(judged.map(({ claim, verdict }) => [claim.id, verdict])).toEqual([
      ["C-2", "false"],
      ["C-12", "holds"],
      ["C-18", "false"],
    ]);
  });

  it("finds the counterexample with the smallest seed, even if it is exempt", async () => {
    const claim = CLAIMS.find(({ id }) => id === "C-3");
    if (claim === undefined) throw new Error("no C-3");
    const weak = { ...claim, searches: claim.searches.map((s) => ({ ...s, set: { acks: "1" } })) };
    const [judged] = await judgeClaims([weak], readMeasured(), {
      seeds: 10,
      kafka: "4.4",
      runner: inlineRunner(),
    });
    expect(judged?.verdict).toBe("counterexample");
    const [search] = judged?.searches ?? [];
    expect(search?.trials).toBe(Number(search?.counterexample?.seed));
    expect(search?.counterexample?.observed).toContain("C-4");
  });
});

describe("durability matrix", () => {
  it("crashes lose records with acks=1, with a command to reproduce it, but not with acks=all", async () => {
    const weak = { acks: "1", replicationFactor: 3, minInsyncReplicas: 2, unclean: false } as const;
    const cells = [weak, { ...weak, acks: "all" } as const].map((row) => ({
      ...row,
      failure: "crash" as const,
    }));
    const named = cells.map((cell) => ({ ...cell, name: cellName(cell), set: { kafka: "3.9" } }));
    const measured = await measureLosses(named, { seeds: 5, runner: inlineRunner() });
    const [lost, kept] = cells.map((cell) => measured[cellName(cell)]);
    expect(lost?.loss?.clause).toBe("C-4");
    expect(kept).toEqual({ trials: 5, loss: null });
    const command = cellCommand(cells[0] as (typeof cells)[number], lost?.loss?.seed as string);
    expect(command).toBe(
      `npx --no -- trial run scenarios/claims/crash.yaml --seed ${lost?.loss?.seed} --set acks=1 ` +
        "--set min.insync.replicas=2 --set unclean.leader.election.enable=false " +
        '--set "topics[0].replicationFactor=3"',
    );
  });

  it("a violation takes precedence over a finding outside the guarantee", () => {
    const outside = [{ check: "unseen", clause: "C-4" }];
    expect(lossIn({ violations: [], outside })).toEqual(outside[0]);
    const violations = [{ check: "lost-write" }];
    expect(lossIn({ violations, outside })?.clause).toBe("violation");
    expect(lossIn({ violations: [], outside: [{ check: "EpochCache", clause: "C-8" }] })).toBe(
      null,
    );
  });
});
