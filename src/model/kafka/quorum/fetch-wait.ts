/** How long the quorum's leader may hold a fetch of metadata for which it has nothing new [KRA-18]. */
import type { BrokerConfig } from "../config.ts";

/** Kafka has no setting for it. */
const KAFKA_WAIT_MS = 500;

/**
 * The model waits for a quarter of the fetch timeout, which is Kafka's wait by default and shrinks with a
 * preset of timeouts. Kafka's wait does not grow with that timeout, so raising it never makes requests expire.
 */
export function metadataFetchWaitMs(config: BrokerConfig): number {
  const scaled = Math.floor(config["controller.quorum.fetch.timeout.ms"] / 4);
  const requestTimeout = config["controller.quorum.request.timeout.ms"];
  if (scaled < requestTimeout) return scaled;
  return scaled >= KAFKA_WAIT_MS ? KAFKA_WAIT_MS : Math.floor(requestTimeout / 2);
}
