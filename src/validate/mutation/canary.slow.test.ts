/**
 * A few variants that the first seeds catch quickly. If one survives, the checks are broken. `trial
 * variants` runs the full set.
 */
import { describe, expect, it } from "vitest";
import { findScenario } from "../../campaign/library.ts";
import { type HuntTask, hunt } from "../../campaign/variants/hunt.ts";
import { SEARCH_NAMES } from "../../campaign/variants/searches.ts";

const task = (variant: string | null, trials: number): HuntTask => ({
  source: findScenario("swarm", "."),
  variant,
  base: 1,
  trials,
  search: "swarm",
  maxEvents: 2_000_000,
  budgetMs: null,
});

const CANARIES = [
  "truncate-to-high-watermark",
  "expose-uncommitted",
  "acknowledge-before-commit",
  "registration-of-old-session-trusted",
  "no-duplicate-detection",
  "consumer-skips",
  "zookeeper-expires-early",
  "zookeeper-epoch-promise-forgotten",
] as const;

describe("canaries", () => {
  it.each(CANARIES)("%s is caught within 5 seeds of the swarm", (variant) => {
    const { caught, trials } = hunt(task(variant, 5));
    expect(caught, `${trials} trials`).not.toBeNull();
  });

  it("the unmodified model has no violations on the same seeds", () => {
    const { loud, crashes, trials } = hunt(task(null, 4));
    expect({ loud, crashes, trials }).toEqual({ loud: [], crashes: [], trials: 4 });
  });
});

describe("a hunt", () => {
  it("is deterministic with every search strategy", () => {
    for (const search of SEARCH_NAMES) {
      const once = hunt({ ...task(null, 1), search });
      const { wallMs: _, ...same } = hunt({ ...task(null, 1), search });
      expect(once).toMatchObject(same);
    }
  });

  it("stops and reports it when its time budget runs out", () => {
    expect(hunt({ ...task(null, 20), budgetMs: 0 })).toMatchObject({ trials: 0, cut: true });
  });
});
