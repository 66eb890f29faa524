/** The simulated network retransmits what it loses, but loss does not shrink a window as it does in TCP. */
import { effectsOf } from "../../faults/plan.ts";
import { FRAMING, topicsWrittenBy } from "../../scenario/clients/record-size.ts";
import { TIMING } from "../../scenario/settings/names/bearing.ts";
import { DATA_CENTRE_LATENCY, parseDuration, SECOND } from "../../sim/index.ts";
import { formatSize } from "../../util/format-size.ts";
import { sum } from "../../util/numbers.ts";
import { conditionKind } from "../conditions/index.ts";
import type { FailOn, Lack, Trial } from "../conditions/kind.ts";

const SEGMENT_BYTES = 1_460;

/** Finds written packet loss under which TCP could not carry the load. */
export function lossyLink(condition: FailOn, { scenario }: Trial): Lack | null {
  if (!conditionKind(condition).aspects.some((aspect) => TIMING.includes(aspect))) return null;
  const { faults, zones } = scenario;
  const perMille = Math.max(0, ...faults.map((f) => effectsOf(f).link?.lostPerMille?.(f) ?? 0));
  if (perMille === 0) return null;
  const delays = faults.map((fault) => effectsOf(fault).link?.latency?.(fault).fixed ?? 0);
  const ofZones = parseDuration(zones?.latency ?? "0s") ?? 0;
  const roundTrip = 2 * (DATA_CENTRE_LATENCY.minimum + ofZones + Math.max(0, ...delays));
  // The average window has sqrt(3 / 2p) segments (Mathis et al., 1997).
  const rate = (SEGMENT_BYTES * Math.sqrt(1_500 / perMille) * SECOND) / roundTrip;
  if (loadOfLeader(scenario) <= rate) return null;
  return {
    reason: `${perMille / 10}% packet loss limits a TCP connection to about ${formatSize(Math.round(rate))}/s, which is less than the load, and that is not simulated`,
    remedy: `Replace the loss with a bandwidth fault that has bytesPerSecond: ${Math.round(rate)}`,
  };
}

/** The bytes per second that a follower or a consumer fetches from one leader. */
function loadOfLeader(scenario: Trial["scenario"]): number {
  const loads = scenario.producers.map((producer) => {
    const partitions = sum(topicsWrittenBy(scenario, producer).map((topic) => topic.partitions));
    const leaders = Math.max(1, Math.min(scenario.cluster.brokers, partitions));
    return (producer.count * producer.rate * (producer.padding + FRAMING)) / leaders;
  });
  return sum(loads);
}
