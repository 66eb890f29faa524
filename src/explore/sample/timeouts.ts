/** Reads the timeouts against which a sample times its faults. */
import { brokerConfigOf, brokerSessionMsOf } from "../../cluster/backend.ts";
import { PRODUCER_DEFAULTS } from "../../model/clients/config.ts";
import { clientDefaults } from "../../scenario/cluster/kafka-release.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { SESSION } from "../../scenario/situations/pattern.ts";
import { stallTime } from "../../scenario/steps/steps.ts";
import { MILLISECOND, type Micros, SECOND } from "../../sim/index.ts";

export interface SampleTimeouts {
  /** The controller notices a dead broker. */
  readonly session: Micros;
  /** A leader has removed a silent follower from the ISR. */
  readonly lag: Micros;
  /** A producer gives up on a request, and retries it. */
  readonly request: Micros;
  /** A producer gives up on a record. */
  readonly delivery: Micros;
  /** The factor for generated times, which suit `timeouts: fast`. */
  readonly scale: number;
}

/** A longer timeout is usually meant never to expire, and would take too long to simulate. */
const LONGEST: Micros = 360 * SECOND;

/** Like `timeoutsOf` for the first producer, but with the longest timeouts that any broker has. */
export function longestTimeoutsOf(scenario: Scenario): SampleTimeouts {
  const { cluster, producers } = scenario;
  const all = [{}, ...Object.values(cluster.brokerConfig)].map((own) => {
    const config = { ...cluster.config, ...own };
    return timeoutsOf({ ...scenario, cluster: { ...cluster, config } }, producers[0]?.config ?? {});
  });
  const slowest = all.reduce((a, b) => (b.session > a.session ? b : a));
  return { ...slowest, lag: Math.max(...all.map(({ lag }) => lag)) };
}

export function timeoutsOf(scenario: Scenario, producerSettings: object): SampleTimeouts {
  const broker = brokerConfigOf(scenario);
  const producer = {
    ...PRODUCER_DEFAULTS,
    ...clientDefaults(scenario, false).producer,
    ...producerSettings,
  };
  const limited = (milliseconds: number): Micros => Math.min(LONGEST, milliseconds * MILLISECOND);
  const session = limited(brokerSessionMsOf(scenario));
  return {
    session,
    lag: Math.min(LONGEST, stallTime(broker)),
    request: limited(producer["request.timeout.ms"]),
    delivery: limited(producer["delivery.timeout.ms"]),
    scale: Math.ceil(session / SESSION),
  };
}
