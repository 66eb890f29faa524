/** A cluster's release does not say which release its producers have. */
import { reliesOnInFlightFallback } from "../../../src/model/clients/producer/producer-config.ts";
import type { Override } from "../../../src/scenario/overrides.ts";

const IN_FLIGHT = "max.in.flight.requests.per.connection";

/** Takes a producer with more requests in flight than Kafka 4.0 allows for an older one, which does start. */
export function withOlderProducers(overrides: readonly Override[]): Override[] {
  const older = overrides
    .filter(
      ({ key, value }) =>
        key.endsWith(IN_FLIGHT) && reliesOnInFlightFallback({ [IN_FLIGHT]: Number(value) }),
    )
    .map((override) => ({
      ...override,
      key: override.key.replace(IN_FLIGHT, "feature.rejectsManyInFlight"),
      value: "false",
    }));
  return [...older, ...overrides];
}
