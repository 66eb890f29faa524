/** Counts the branches of instrumented files with Istanbul. */
import type { FileCoverageData } from "istanbul-lib-coverage";
import { createInstrumenter } from "istanbul-lib-instrument";
import type { Instrument } from "./instrumented-model.ts";

export interface Branch {
  readonly path: string;
  readonly line: number;
  /** The line of code, and which way it goes if that is not evident. */
  readonly text: string;
  readonly isTaken: boolean;
}

const COUNTERS = "__coverage__";
/** Istanbul also counts statements and functions, which only slows the trials down. */
const OTHER_COUNTERS = /cov_\w+\(\)\.[sf]\[\d+\]\+\+/g;

export class Branches {
  readonly #lines = new Map<string, readonly string[]>();
  readonly #instrumenter = createInstrumenter({
    coverageVariable: COUNTERS,
    esModules: true,
    parserPlugins: ["typescript"],
  });

  readonly instrument: Instrument = (source, path) => {
    this.#lines.set(path, source.split("\n"));
    return this.#instrumenter.instrumentSync(source, path).replace(OTHER_COUNTERS, "0");
  };

  /** Lists every branch of the files that were loaded, with what the runs so far have taken. */
  all(): Branch[] {
    const files: FileCoverageData[] = Object.values(Reflect.get(globalThis, COUNTERS));
    return files.flatMap(({ path, branchMap, b: counts }) =>
      Object.entries(branchMap).flatMap(([id, { type, loc, locations }]) =>
        locations.map(({ start }, i): Branch => {
          // The missing `else` of an `if` has no place of its own.
          const { line, column } = type === "if" ? loc.start : start;
          const code = this.#lines.get(path)?.[line - 1]?.slice(column) ?? "";
          const text = type === "if" ? `${code}  (never ${i === 0})` : code;
          return { path, line, text, isTaken: (counts[id]?.[i] ?? 0) > 0 };
        }),
      ),
    );
  }
}
