/**
 * Resolves the dependencies between producer settings [PRD-10].
 *
 * Conflicting settings silently disable idempotence if it is on by default, and are an error if it
 * was enabled explicitly. Since 4.0, too many requests in flight are an error in both cases.
 *
 * `delivery.timeout.ms` must cover the linger time plus one request. A
 * default that is too low is raised, and an explicit value is an error.
 */
import { KafkaClientError } from "../api.ts";
import { PRODUCER_DEFAULTS, type ProducerConfig, withDefaults } from "../config.ts";
import { ClientErrorCode } from "../errors.ts";
import { producerDecisions } from "./releases.ts";

const IN_FLIGHT = "max.in.flight.requests.per.connection";
/** A broker remembers this many batches of an idempotent producer. */
const MAX_IN_FLIGHT = 5;

/** True if a producer with these settings starts only before 4.0, which turns its idempotence off. */
export function reliesOnInFlightFallback(explicit: Partial<ProducerConfig>): boolean {
  return explicit["enable.idempotence"] === undefined && (explicit[IN_FLIGHT] ?? 0) > MAX_IN_FLIGHT;
}

/** The wire value of `acks`: -1, 0 or 1. */
export function acksOf(value: string): number {
  switch (value) {
    case "all":
    case "-1":
      return -1;
    case "0":
      return 0;
    case "1":
      return 1;
    default:
      throw invalid(`acks must be all, 0 or 1, not "${value}"`);
  }
}

function invalid(message: string): KafkaClientError {
  return new KafkaClientError(ClientErrorCode.INVALID_CONFIG, message, true);
}

/** Fills in defaults and settles conflicts. Throws KafkaClientError `INVALID_CONFIG`. */
export function resolveProducerConfig(explicit: Partial<ProducerConfig>): ProducerConfig {
  const merged = withDefaults(PRODUCER_DEFAULTS as ProducerConfig, explicit);
  const conflict = conflictWithIdempotence(merged);
  if (merged["transactional.id"] !== "") {
    const off = explicit["enable.idempotence"] === false;
    if (off || conflict !== null) {
      throw invalid(
        `a transactional.id needs idempotence${conflict === null ? "" : `: ${conflict}`}`,
      );
    }
  }
  // Kafka checks this even if acks or retries would turn idempotence off.
  if (reliesOnInFlightFallback(explicit) && producerDecisions(merged).rejectsManyInFlight()) {
    throw invalid(
      `since Kafka 4.0, a producer does not start with ${IN_FLIGHT}=${merged[IN_FLIGHT]}. ` +
        `Set it to at most ${MAX_IN_FLIGHT}, or set enable.idempotence=false`,
    );
  }
  let idempotent = merged["enable.idempotence"];
  if (idempotent && conflict !== null) {
    if (explicit["enable.idempotence"] === true) throw invalid(conflict);
    idempotent = false;
  }
  let deliveryTimeoutMs = merged["delivery.timeout.ms"];
  const least = merged["linger.ms"] + merged["request.timeout.ms"];
  if (deliveryTimeoutMs < least) {
    if (explicit["delivery.timeout.ms"] !== undefined) {
      throw invalid("delivery.timeout.ms must be at least linger.ms + request.timeout.ms");
    }
    deliveryTimeoutMs = least;
  }
  return {
    ...merged,
    "enable.idempotence": idempotent,
    "delivery.timeout.ms": deliveryTimeoutMs,
  };
}

function conflictWithIdempotence(config: ProducerConfig): string | null {
  if (acksOf(config.acks) !== -1) return "idempotence requires acks=all";
  if (config.retries <= 0) return "idempotence requires retries above 0";
  if (config[IN_FLIGHT] > MAX_IN_FLIGHT) {
    return `idempotence requires ${IN_FLIGHT} of at most ${MAX_IN_FLIGHT}`;
  }
  return null;
}
