/** Runs a finished trial again, with or without its variant. */
import type { Micros, World } from "../../sim/index.ts";
import { getOrCreate } from "../../util/maps.ts";
import type { OptionsOf } from "../options.ts";
import type { TrialResult } from "../result.ts";
import type { TwinRun, Twins } from "./attribution.ts";
import { endingOf, onKafkaInsteadOf } from "./report.ts";

/** Runs a trial without any twins of its own. */
export type RunAlone = (options: OptionsOf<{ readonly world: World }>) => TrialResult;

/**
 * Returns when other timings should begin. If a variant has changed the length of the boot, the clients and
 * faults meet the servers' timers in another phase, which all timings that begin later would share.
 */
export function partingTime(
  withVariant: Pick<TwinRun, "phases">,
  onKafka: Pick<TwinRun, "phases">,
  otherwise: Micros,
): Micros {
  return withVariant.phases[0]?.to === onKafka.phases[0]?.to ? otherwise : 0;
}

/** The timings part at `from`. Each twin runs at most once. */
export function twinsOf(
  options: OptionsOf<never>,
  result: TrialResult,
  from: Micros,
  run: RunAlone,
): Twins {
  const { onWorld: _onWorld, stopAt: _stopAt, outside: _outside, ...rest } = options;
  const given = { ...rest, verdictOnly: false, startDate: result.startDate ?? 0 };
  // A recorded plan names nodes where the scenario names roles. A replay needs the twins of its original.
  const written = { ...given, plan: null };
  const isReplay = given.plan != null && run(written).fingerprint === result.fingerprint;
  const base = isReplay ? written : given;
  const known = new Map<string, TwinRun>([["variant 0", result]]);
  const twins: Twins = (side, timing) =>
    getOrCreate(known, `${side} ${timing}`, () => {
      const at = timing === 0 ? from : partingTime(result, twins("kafka", 0), from);
      return run({
        ...base,
        ...(side === "kafka" ? onKafkaInsteadOf : endingOf)(result.variantReport),
        onWorld({ world }) {
          if (timing > 0) world.at(at, () => world.random.branch(timing));
        },
      });
    });
  return twins;
}
