/**
 * Learns which of Kafka's methods each operation of the grid runs, and caches that for all patches of a
 * release. It only orders a campaign's cells, so it changes no trial and no verdict.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { gunzipSync, gzipSync } from "node:zlib";
import { findScenario } from "../../src/campaign/library.ts";
import type { Forecast } from "../../src/campaign/overlaps/cell-queue.ts";
import { prepare } from "../../src/campaign/trial-request.ts";
import { TOOL } from "../../src/campaign/version.ts";
import type { RealKafka } from "../../src/cluster/backend.ts";
import { CannotRunKafka } from "../../src/cluster/errors.ts";
import type { ChangedCode } from "../../src/cluster/real-evidence.ts";
import { type Cell, gridOf } from "../../src/scenario/overlaps/grid.ts";
import type { Site } from "../../src/scenario/overlaps/operation.ts";
import { siteOf } from "../../src/scenario/overlaps/site.ts";
import type { Override } from "../../src/scenario/overrides.ts";
import { runTrial } from "../../src/trial/trial.ts";
import { cacheEntry, isCached } from "../runtime/cache-folder.ts";
import { stampOf } from "../runtime/jvm/cache.ts";
import { methodName, probedMethods } from "../runtime/jvm/changed-classes.ts";
import { cachedSmallImage, NoImage, NoJava } from "../runtime/jvm/index.ts";
import { type Installation, type InstallOptions, installFiles } from "./install/installation.ts";
import { make } from "./install/kafka-jars.ts";
import { warmImage } from "./install/warm-image.ts";
import { onRealKafka } from "./real-trial.ts";

interface ForecastRequest {
  readonly kafka: RealKafka;
  readonly changedCode: ChangedCode;
  readonly site: Site;
  /** The number of cells that the campaign may run. */
  readonly cells: number;
}

interface CellMethods {
  /** False if the cell missed its overlap, so that the operation may run other methods too. */
  readonly isReached: boolean;
  readonly methods: readonly string[];
}

/** With a probe in every method, the optimizing compiler takes minutes longer than it saves. */
const QUICK_COMPILER = ["-XX:TieredStopAtLevel=1"];
const FILE = "methods.json.gz";

/** Has an entry for each cell, so an interrupted command loses none that it has finished. */
export class OperationMethods {
  readonly #folder: string;
  /** The first cell of each operation. */
  readonly #cells: readonly Cell[];

  constructor(folder: string, cells: readonly Cell[]) {
    this.#folder = folder;
    this.#cells = cells.filter(
      (cell) => cells.find(({ operation }) => operation === cell.operation) === cell,
    );
  }

  get missing(): Cell[] {
    return this.#cells.filter(({ name }) => !isCached(join(this.#folder, name)));
  }

  save({ name }: Cell, methods: CellMethods): Promise<void> {
    return make(join(this.#folder, name), (into) =>
      writeFileSync(join(into, FILE), gzipSync(JSON.stringify(methods))),
    );
  }

  /** Leaves out the operations of which it cannot tell. */
  forecasts(code: ChangedCode): Forecast[] {
    const changed = new Set(code.methods.map(methodName));
    const { missing } = this;
    return this.#cells.flatMap((cell) => {
      if (missing.includes(cell)) return [];
      const stored = gunzipSync(readFileSync(join(this.#folder, cell.name, FILE)));
      const { isReached, methods } = JSON.parse(stored.toString()) as CellMethods;
      const { length } = methods.filter((name) => changed.has(name));
      return isReached || length > 0 ? { cell, methods: length } : [];
    });
  }
}

/** First learns what the cache lacks, unless that would cost more than it can save this campaign. */
export async function forecastsFor(
  { kafka, changedCode, site, cells }: ForecastRequest,
  options: InstallOptions,
): Promise<Forecast[]> {
  const mode = site.isKRaft ? "kraft" : "zookeeper";
  const overrides = [
    { key: "kafka", value: site.release },
    { key: "mode", value: mode },
    { key: "fit", value: "real" },
  ];
  const release = await installFiles(kafka.real, options.say);
  const key = [TOOL.version, mode, ...release.jars.split(":").map(stampOf)];
  const grid = gridOf(siteOf(overrides, null));
  const known = new OperationMethods(cacheEntry("operation-methods", key), grid.cells);
  const { length } = known.missing;
  if (length > 0 && length < cells && kafka.jvmStart === "warm") {
    try {
      await learn(known, release, overrides, options);
    } catch (error) {
      if (![NoImage, NoJava, CannotRunKafka].some((kind) => error instanceof kind)) throw error;
      options.say(`could not learn which methods each operation runs: ${(error as Error).message}`);
    }
  }
  return known.forecasts(changedCode);
}

async function learn(
  known: OperationMethods,
  release: Installation,
  overrides: readonly Override[],
  { say, progress }: InstallOptions,
): Promise<void> {
  const { version, jars } = release;
  const { jar, methods } = probedMethods(jars, say);
  const changedCode = { digest: "", classes: [], methods: [] };
  const probed = {
    ...release,
    jars: `${jar}:${jars}`,
    changedJar: jar,
    changedCode,
    jvmOptions: QUICK_COMPILER,
  };
  const task = `learning which methods of Kafka ${version} each operation runs (once)`;
  // The warm-up and the cells take about half of the time each.
  const reporter = {
    say,
    progress: (percent: number) => progress?.(task, Math.floor(percent / 2)),
  };
  // This image is needed only once, so it must not evict the image of a release.
  const image = await warmImage(probed, reporter, cachedSmallImage);
  const backend = onRealKafka({ ...probed, image });
  const { trialFor } = prepare({ source: findScenario("overlaps", probed.formatted), overrides });
  const { missing } = known;
  for (const [i, cell] of missing.entries()) {
    const { overlap, executed, why } = runTrial({ ...trialFor(cell.name), ...backend });
    if (overlap === undefined) say(`could not learn the methods of ${cell.name}: ${why}`);
    await known.save(cell, {
      isReached: overlap?.reached === true,
      methods: executed?.probes.flatMap((probe) => methods[probe] ?? []) ?? [],
    });
    progress?.(task, 50 + Math.floor((50 * (i + 1)) / missing.length));
    // Signal handlers run only between the cells.
    await setImmediate();
  }
}
