/**
 * A scenario's `fit: real`, which `--real` implies. It keeps the trial within what real Kafka can run, on
 * the model too, so that a seed has the same plan on both.
 */
import { type Fields, isFields } from "../fields.ts";
import type { Override } from "../overrides.ts";

const FIT_REAL: Override = { key: "fit", value: "real" };
const STATIC_VOTERS: Override = { key: "kraft.version", value: "0" };

export function fitsReal(file: Fields, overrides: readonly Override[]): boolean {
  return file["fit"] === FIT_REAL.value || overrides.some(isFitReal);
}

export function isFitReal({ key, value }: Override): boolean {
  return key === FIT_REAL.key && value === FIT_REAL.value;
}

/**
 * Replaces `fit: real` with its effect on the quorum. The voters are static unless the scenario asks for
 * dynamic ones: a release's default or a random choice does not count.
 */
export function withFit(given: {
  readonly value: Fields;
  readonly overrides: readonly Override[];
}): typeof given {
  const { fit, ...value } = given.value;
  // Another value is left for the schema, which reports it with its line number.
  const isOther = fit !== undefined && fit !== FIT_REAL.value;
  if (isOther || !fitsReal(given.value, given.overrides)) return given;
  const overrides = given.overrides.some(isFitReal)
    ? given.overrides
    : [FIT_REAL, ...given.overrides];
  const implied = asksForDynamicVoters(value, overrides) ? [] : [STATIC_VOTERS];
  return { value, overrides: overrides.flatMap((one) => (isFitReal(one) ? implied : [one])) };
}

function asksForDynamicVoters({ cluster }: Fields, overrides: readonly Override[]): boolean {
  if (overrides.some(({ key, from }) => key === "cluster.voters" && from === undefined))
    return true;
  const isInSettingsFile = ({ key, value, from, isDefault }: Override): boolean =>
    from !== undefined && !isDefault && key.endsWith(STATIC_VOTERS.key) && value === "1";
  if (overrides.some(isInSettingsFile)) return true;
  const { config, voters } = isFields(cluster) ? cluster : ({} as Fields);
  return voters !== undefined || (isFields(config) && String(config["kraft.version"]) === "1");
}
