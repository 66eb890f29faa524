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

export interface Remarks {
  readonly requirements: readonly Requirement[];
  readonly notes: readonly string[];
}

/** `notes` are those that were taken while the applications ran. */
export function remarksOn(
  { scenario, schemas }: { readonly scenario: Scenario; readonly schemas: RecordSchemas },
  activities: readonly ApplicationActivity[],
  neighbors: Neighbors | null,
  notes: readonly string[],
): Remarks {
  return {
    requirements: [
      ...activities.flatMap(unfedConsumer),
      ...schemas.untested.values(),
      ...(neighbors?.services.requirements ?? []),
    ],
    notes: [
      ...setupNotes(scenario, activities),
      ...notes,
      ...activities.flatMap(({ name, kafka }) => kafka.passedOver(name) ?? []),
      ...(neighbors?.notes ?? []),
    ],
  };
}

function setupNotes(
  { notCovered = [], apps }: Scenario,
  activities: readonly ApplicationActivity[],
): string[] {
  return [
    ...notCovered.map((part) => `Not covered: ${part}`),
    ...apps.flatMap(({ note }, i) => (note === undefined ? [] : `${activities[i]?.name} ${note}`)),
    ...activities.flatMap(({ name, lacked }) =>
      lacked.size === 0 ? [] : `${name} asked for what is not simulated: ${[...lacked].join(", ")}`,
    ),
  ];
}

/** Names the topics that an application has waited for in vain. */
export function unfedNotes({ name, kafka, topicsRead }: ApplicationActivity): string[] {
  const fed = [...kafka.fetched.keys()].map((partition) => kafka.positions.get(partition)?.topic);
  const unfed = topicsRead.filter((topic) => !fed.includes(topic));
  if (unfed.length === 0) return [];
  return [`Not covered: what ${name} does with ${unfed.join(", ")}, of which it got no record`];
}

/** An application that got no record from any of its topics has not been tested as a consumer. */
function unfedConsumer({ name, kafka, topicsRead }: ApplicationActivity): Requirement[] {
  if (topicsRead.length === 0 || kafka.fetched.size > 0) return [];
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
