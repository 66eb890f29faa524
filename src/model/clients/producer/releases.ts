/**
 * Behavior that differs between releases of the producer. As in `../../kafka/releases.ts`, a row lists
 * the decisions to override when its `feature.*` setting is not at its default.
 */
import { withReplaced } from "../../decisions.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig } from "../config.ts";
import { PRODUCER, type ProducerDecisions } from "./decisions.ts";

const DIFFERENCES = {
  /** Before 3.3, `DefaultPartitioner` switched partitions with each batch (KIP-480). */
  "feature.sticksByBytes": { sticksByBytes: () => false },

  /** Before 3.9.2, the second call for a new batch advanced `RoundRobinPartitioner` (KAFKA-17632). */
  "feature.roundRobinSkipsNone": { skipsWithNewBatch: () => true },

  /** Since 4.0, more than five requests in flight no longer turn idempotence off. */
  "feature.rejectsManyInFlight": { rejectsManyInFlight: () => true },
} satisfies { readonly [K in keyof ProducerConfig]?: Partial<ProducerDecisions> };

/** The decisions for a producer with this configuration and variant. */
export function producerDecisions(
  config: ProducerConfig,
  variant?: Partial<ProducerDecisions>,
): ProducerDecisions {
  const features = Object.keys(DIFFERENCES) as (keyof typeof DIFFERENCES)[];
  const changed = features.filter((feature) => config[feature] !== PRODUCER_DEFAULTS[feature]);
  return withReplaced(PRODUCER, ...changed.map((feature) => DIFFERENCES[feature]), variant);
}
