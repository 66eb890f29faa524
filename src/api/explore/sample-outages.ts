/** Looks for an outage that a variant has only after more writes than the search takes. */

import { ownReplicasOf } from "../../explore/partition/broker-names.ts";
import type { SampleFinding, SampleRequest } from "../../explore/partition/sample-job.ts";
import { timeoutsOf } from "../../explore/sample/timeouts.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { formatDuration, type Micros, SECOND } from "../../sim/index.ts";
import type { TrialResult } from "../../trial/result.ts";
import type { SampleRunner, Sampling } from "./sample-runner.ts";
import { scenarioWithBrokerDown } from "./sample-trials.ts";

/** Kills the leader in one trial, and a follower in another. Returns null if writes recover as on Kafka. */
export function* sampleOutage(
  runner: SampleRunner,
  request: SampleRequest,
): Sampling<SampleFinding | null> {
  const { session, lag, request: timeout } = timeoutsOf(request.scenario, request.producerSettings);
  const recovery = Math.ceil((session + lag + timeout) / SECOND) * SECOND;
  for (const [index, broker] of ownReplicasOf(request).slice(0, 2).map(brokerName).entries()) {
    const target = brokerName(index + 1);
    const result = yield* runner.run(scenarioWithBrokerDown(request, target, 2 * recovery), "1");
    if (!lastsUntilRestart(result, recovery)) continue;
    if (lastsUntilRestart(yield* runner.runOnKafka(result), recovery)) continue;
    return {
      harm: "write-outage",
      description: `writes stop until ${broker} is back, an outage that does not happen without your variant`,
      faults: 1,
      result: yield* runner.runInFull(result),
      failOn: [`unavailable>${formatDuration(recovery)}`],
    };
  }
  return null;
}

/** `recovery` is the time after which a cluster has worked around a dead broker. */
function lastsUntilRestart({ plan, outcome }: TrialResult, recovery: Micros): boolean {
  const [kill] = plan.faults;
  const restart = (kill?.at ?? Infinity) + (kill?.duration ?? 0);
  return outcome.outages.some(
    ({ of, from, to }) => of === "writes" && from < restart - recovery && to >= restart,
  );
}
