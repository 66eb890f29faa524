/** What a result says about applications that were tested only in part, or not at all. */
import type { Liveness } from "../../../src/cluster/liveness.ts";
import { type Requirement, untested } from "../../../src/scenario/requirement.ts";
import type { Scenario } from "../../../src/scenario/scenario.ts";
import type { HistoryRecorder } from "../../../src/workloads/history-recorder.ts";
import { type InstanceAccount, whyIdle } from "./application-account.ts";
import type { ApplicationActivity } from "./application-activity.ts";
import { missingNeighbor } from "./missing-neighbors.ts";
import type { Neighbors } from "./neighbors/neighbors.ts";
import type { Obstacle } from "./obstacle.ts";
import type { RecordSchemas } from "./schemas/record-schemas.ts";

export const ONLY_READERS =
  "Not covered: what the applications do with each record, because effects has readers but no flows";

export interface Remarks {
  readonly requirements: readonly Requirement[];
  /** What a pass does not cover, or what it tolerates. */
  readonly limits: readonly string[];
  readonly notes: readonly string[];
}

/** Collects the remarks that are made while the applications run. */
export class TakenRemarks implements Remarks {
  readonly requirements: Requirement[] = [];
  readonly limits: string[] = [];
  readonly notes: string[] = [];
}

/** `taken` are the remarks that were made while the applications ran. */
export function remarksOn(
  { scenario, schemas }: { readonly scenario: Scenario; readonly schemas: RecordSchemas },
  activities: readonly ApplicationActivity[],
  neighbors: Neighbors | null,
  taken: Remarks,
): Remarks {
  const { apps, notCovered = [], leftOut = [] } = scenario;
  return {
    requirements: [
      ...leftOut.map(leftOutApplication),
      ...activities.flatMap((activity) => unfedConsumer(activity, scenario)),
      ...schemas.untested.values(),
      ...(neighbors?.requirements ?? []),
      ...taken.requirements,
    ],
    limits: [
      ...notCovered.map((part) => `Not covered: ${part}`),
      ...activities.flatMap(({ name, lacked }) =>
        lacked.size === 0
          ? []
          : `${name} asked for what is not simulated: ${[...lacked].join(", ")}`,
      ),
      ...taken.limits,
      ...activities.flatMap(({ name, kafka }) => kafka.passedOver(name) ?? []),
      ...(neighbors?.services.limits ?? []),
    ],
    notes: [
      ...apps.flatMap(({ note }, i) =>
        note === undefined ? [] : `${activities[i]?.name} ${note}`,
      ),
      ...taken.notes,
    ],
  };
}

function leftOutApplication(name: string): Requirement {
  return untested(
    { kind: "check", name: `application ${name}` },
    {
      reason: `${name} is in apps, but was left out of the trial`,
      remedy: `Fix what Limits says about ${name}, or remove it from the scenario`,
    },
  );
}

/** `compare.redis` asks for the values in Redis. `why` says why they could not be read. */
export function unreadRedis(why: string): Requirement {
  return untested(
    { kind: "check", name: "compare.redis" },
    {
      reason: `the values in Redis were not compared, because ${why}`,
      remedy: "Keep the faults away from Redis, or remove compare.redis",
      isOnceEnough: true,
    },
  );
}

function unfedTopics({ kafka, topicsRead }: ApplicationActivity): string[] {
  const fed = [...kafka.fetched.keys()].map((partition) => kafka.positions.get(partition)?.topic);
  return topicsRead.filter((topic) => !fed.includes(topic));
}

/** Names the topics that an application has waited for in vain. */
export function unfedLimits(activity: ApplicationActivity): string[] {
  const unfed = unfedTopics(activity);
  if (unfed.length === 0) return [];
  return [
    `Not covered: what ${activity.name} does with ${unfed.join(", ")}, of which it got no record`,
  ];
}

/** Other topics, such as one for retries, may well stay empty. */
function missedLoad(activity: ApplicationActivity, { producers }: Scenario): Requirement[] {
  const { name } = activity;
  return unfedTopics(activity)
    .filter((topic) => producers.some(({ topics }) => topics?.includes(topic)))
    .map((topic) =>
      untested(
        { kind: "check", name: `${topic} as input of ${name}` },
        {
          reason: `${name} got no record from ${topic}, although the scenario has a producer for it`,
          remedy: `Raise duration or that producer's rate, so that it writes while ${name} reads`,
          isOnceEnough: true,
        },
      ),
    );
}

/** An application that got no record from any of its topics has not been tested as a consumer. */
function unfedConsumer(activity: ApplicationActivity, scenario: Scenario): Requirement[] {
  const { name, kafka, topicsRead } = activity;
  if (topicsRead.length === 0 || kafka.fetched.size > 0) return missedLoad(activity, scenario);
  const reason = `${name} got no record from ${topicsRead.join(" or ")}`;
  const remedy = `Add a producer for ${topicsRead[0]}`;
  return [
    untested({ kind: "check", name: `input of ${name}` }, { reason, remedy, isOnceEnough: true }),
  ];
}

/** An application that did no work has not been tested. */
export function whyUntested(
  accounts: readonly InstanceAccount[],
  neighbors: Neighbors | null,
  { liveness, recorder }: { readonly liveness: Liveness; readonly recorder: HistoryRecorder },
): Obstacle | null {
  for (const { to, status } of neighbors?.seen?.requests ?? []) {
    const account = accounts.find(({ name }) => name === to);
    if (account !== undefined && status !== null) account.worked = true;
  }
  const idle = whyIdle(accounts, {
    httpFailure: neighbors?.whyUseless ?? null,
    isWritten: (name) =>
      liveness
        .partitions()
        .some(
          ({ topic, partition }) => topic === name && liveness.readableEnd(topic, partition) > 0,
        ),
    portsOf: (name) => [...(accounts.find((one) => one.name === name)?.activity.ports ?? [])],
  });
  const needy = accounts.find(({ refused }) => missingNeighbor(refused.values()) !== null);
  if (needy === undefined) return idle;
  if (idle !== null) return needy.explain(idle);
  const isSilent = (neighbors?.requests.length ?? 0) > 0 && recorder.acknowledged === 0;
  return isSilent ? needy.explain(needy.obstacle("sent no record")) : null;
}
