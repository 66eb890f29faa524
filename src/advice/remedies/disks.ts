/** The changes that give brokers larger or faster disks. */
import { formatSize, writtenRate } from "../../util/format-size.ts";
import { type ChangedScenario, listed, type ScenarioChange } from "./change.ts";

export function largerDisks(factor: number): ScenarioChange {
  return {
    risk: "a larger disk only fills later, unless retention keeps the logs below its size",
    movesHarm: true,
    apply: scaledDisks("size", factor, (bytes) => formatSize(bytes).replace(" ", "")),
  };
}

export function fasterDisks(factor: number): ScenarioChange {
  return { apply: scaledDisks("rate", factor, writtenRate) };
}

/** The new limit has three significant digits, so that it is exactly the printed one. */
function scaledDisks(
  limit: "size" | "rate",
  factor: number,
  format: (bytes: number) => string,
): ScenarioChange["apply"] {
  return (original) =>
    Object.entries(original.capacity ?? {}).reduce<ChangedScenario>(
      ({ scenario, settings }, [key, own]) => {
        const given = own.disk?.[limit];
        if (given === undefined) return { scenario, settings };
        const bytes = Number((factor * given).toPrecision(3));
        const disk = { ...own.disk, [limit]: bytes };
        return {
          scenario: { ...scenario, capacity: { ...scenario.capacity, [key]: { ...own, disk } } },
          settings: [
            ...settings,
            ...listed("scenario", { [limit]: format(bytes) }, [`capacity.${key}.disk`]),
          ],
        };
      },
      { scenario: original, settings: [] },
    );
}
