/** The measures of a cluster's health, each with its condition for `--fail-on` and its words. */
import { OUTAGE_FROM } from "../../observe/spans.ts";
import type { Health, PartitionHealth } from "../../observe/state/health.ts";
import type { AbsentVoter } from "../../observe/state/quorum-health.ts";
import { groupBy } from "../../util/group-by.ts";
import { grouped, plural } from "../../util/numbers.ts";
import { formatResync } from "../conditions/resync-time.ts";
import type { Outcome } from "../outcome/outcome.ts";
import { briefly } from "../phrases.ts";

export interface HealthMeasure {
  readonly field: Exclude<keyof Health, "mostPartitions" | "isrExpands">;
  /** Its name in a table. */
  readonly label: string;
  /** False for a count. */
  readonly isTime: boolean;
  readonly describe: (health: Health) => string;
}

type PartitionState = keyof Health["mostPartitions"];

interface StateMeasure extends HealthMeasure {
  readonly field: PartitionState;
}

function ofPartitions(field: PartitionState, label: string): StateMeasure {
  const describe = (health: Health): string => {
    const most = health.mostPartitions[field];
    return `${most > 1 ? "up to " : ""}${plural(most, "partition")} ${label} for ${briefly(health[field])}`;
  };
  return { field, label, isTime: true, describe };
}

/** Worst first. */
export const HEALTH = {
  "no-quorum": {
    field: "noQuorum",
    label: "no quorum",
    isTime: true,
    describe: ({ noQuorum }) => `no quorum for ${briefly(noQuorum)}`,
  },
  "no-controller": {
    field: "noController",
    label: "no controller",
    isTime: true,
    describe: ({ noController }) => `no active controller for ${briefly(noController)}`,
  },
  offline: ofPartitions("offline", "offline"),
  "under-min-isr": ofPartitions("underMinIsr", "under min ISR"),
  "under-replicated": ofPartitions("underReplicated", "under-replicated"),
  "isr-shrinks": {
    field: "isrShrinks",
    label: "ISR shrinks",
    isTime: false,
    describe: ({ isrShrinks, isrExpands }) =>
      `${plural(isrShrinks, "ISR shrink")} and ${plural(isrExpands, "expansion")}`,
  },
} as const satisfies { readonly [condition: string]: HealthMeasure };

export type HealthName = keyof typeof HEALTH;
export const HEALTH_MEASURES: readonly HealthMeasure[] = Object.values(HEALTH);

export function isHealthName(name: string): name is HealthName {
  return Object.hasOwn(HEALTH, name);
}

type Measured = Pick<
  Outcome,
  | "health"
  | "actualHealth"
  | "topicHealth"
  | "isHealthUndivided"
  | "absentVoters"
  | "resync"
  | "endlessStates"
  | "unfinishedCopies"
>;

/** Returns the figures that conditions test, which include internal topics. */
export function healthOf({ health, actualHealth }: Measured): Health | undefined {
  return actualHealth ?? health;
}

/** Describes one measure as a condition tests it, which is over all topics. */
export function formatTotal({ field, describe }: HealthMeasure, measured: Measured): string {
  const health = healthOf(measured);
  if (health === undefined) return "";
  const internal = measured.topicHealth && withoutControlPlane(measured.topicHealth.internal);
  return `${describe(health)}${internal?.[field] ? ", counting internal topics" : ""}`;
}

function withoutControlPlane(health: PartitionHealth): Health {
  return { ...health, noQuorum: 0, noController: 0 };
}

/** Empty for a cluster that stayed healthy. Unless `verbose`, its length has a bound. */
export function formatHealth(measured: Measured, verbose = false): string {
  const total = healthOf(measured);
  if (total === undefined) return "";
  const { topicHealth, absentVoters = [] } = measured;
  const health = { ...total, ...topicHealth?.user };
  const internal = topicHealth && withoutControlPlane(topicHealth.internal);
  const phrases = verbose
    ? [
        ...everyMeasure(health),
        ...everyAbsence(absentVoters),
        internal && everyMeasure(internal).join(", ").replace(/^./, "in internal topics, $&"),
      ]
    : [
        ...summedMeasures(health),
        internal && formatInternal(internal, statesOf(internal)[0]),
        summedAbsences(absentVoters),
      ];
  const resync = measured.resync && formatResync(measured.resync);
  const text = [...phrases, formatBeyondTrial(measured, total), resync].filter(Boolean).join("; ");
  const isMixed = measured.isHealthUndivided && everyMeasure(withoutControlPlane(total)).length > 0;
  return isMixed ? `${text} (counting internal topics)` : text;
}

/** Says why the states would last longer than they did in the trial. */
function formatBeyondTrial(
  { endlessStates = [], unfinishedCopies }: Measured,
  total: Health,
): string {
  const endless = STATES.find(({ field }) => endlessStates.some(({ state }) => state === field));
  if (endless !== undefined) return `${endless.label} for good`;
  return unfinishedCopies && total.underReplicated > 0 ? "longer if the load had gone on" : "";
}

/**
 * What a screen that is short of space keeps of `formatHealth`: a lost quorum, and the worst state of the
 * partitions. `withRecovery` adds how long they lacked a replica, which no outage shows. It may be empty.
 */
export function formatBriefHealth(measured: Measured, withRecovery: boolean): string {
  const total = healthOf(measured);
  if (total === undefined) return "";
  const { topicHealth, resync } = measured;
  const user = { ...total, ...topicHealth?.user };
  const internal = topicHealth && withoutControlPlane(topicHealth.internal);
  // Every failover leaves a partition without a leader for a moment.
  const worstOf = (health: Health): StateMeasure | undefined =>
    statesOf(health).find(({ field }) => health[field] >= OUTAGE_FROM);
  const worst = worstOf(user);
  const redundancy = withRecovery && user.underReplicated > 0 && UNDER_REPLICATED;
  const ofInternal = internal && worstOf(internal);
  const isInternalWorse =
    internal !== undefined &&
    ofInternal !== undefined &&
    ofInternal !== UNDER_REPLICATED &&
    STATES.indexOf(ofInternal) <= STATES.indexOf(worst ?? UNDER_REPLICATED) &&
    internal[ofInternal.field] >= user[ofInternal.field] + OUTAGE_FROM;
  return [
    user.noQuorum >= OUTAGE_FROM && HEALTH["no-quorum"].describe(user),
    formatStates(
      user,
      STATES.filter((state) => state === worst || state === redundancy),
    ),
    isInternalWorse && formatInternal(internal, ofInternal),
    (worst || redundancy) && formatBeyondTrial(measured, total),
    withRecovery && resync && formatResync(resync),
  ]
    .filter(Boolean)
    .join("; ");
}

function everyMeasure(health: Health): string[] {
  return HEALTH_MEASURES.filter(({ field }) => health[field] > 0).map(({ describe }) =>
    describe(health),
  );
}

const UNDER_REPLICATED = HEALTH["under-replicated"];
/** Worst first. */
const STATES = [HEALTH.offline, HEALTH["under-min-isr"], UNDER_REPLICATED];

/** The states that partitions were in, worst first. */
function statesOf(health: Health): StateMeasure[] {
  return STATES.filter(({ field }) => health[field] > 0);
}

function formatStates(health: Health, states: readonly StateMeasure[]): string {
  const firstOfMany = states.findIndex(({ field }) => health.mostPartitions[field] > 1);
  const phrases = states.map(({ field, label, describe }, i) =>
    i === 0
      ? describe(health)
      : `${i === firstOfMany ? "up to " : ""}${grouped(health.mostPartitions[field])} ${label} for ${briefly(health[field])}`,
  );
  return phrases.join(", ");
}

function summedMeasures(health: Health): string[] {
  return [
    ...[HEALTH["no-quorum"], HEALTH["no-controller"]]
      .filter(({ field }) => health[field] > 0)
      .map(({ field, label }) => `${label} for ${briefly(health[field])}`),
    formatStates(health, statesOf(health)),
    health.isrShrinks > 0 ? plural(health.isrShrinks, "ISR shrink") : "",
  ];
}

function formatInternal(health: Health, state: StateMeasure | undefined): string {
  return state === undefined
    ? ""
    : `${plural(health.mostPartitions[state.field], "internal partition")} ${state.label} for ${briefly(health[state.field])}`;
}

function everyAbsence(voters: readonly AbsentVoter[]): string[] {
  const absences = groupBy(voters, ({ time, limits }) => {
    const exceeded = limits.length === 0 ? "" : ` (exceeded ${limits.join(" and ")})`;
    return `out of the quorum for ${briefly(time)}${exceeded}`;
  });
  return [...absences].map(
    ([absence, alike]) => `${alike.map(({ server }) => server).join(", ")} ${absence}`,
  );
}

/** More voters than this are not named. */
const VOTERS_NAMED = 2;

function summedAbsences(voters: readonly AbsentVoter[]): string {
  const servers = [...new Set(voters.map(({ server }) => server))];
  const longest = briefly(Math.max(0, ...voters.map(({ time }) => time)));
  if (servers.length > VOTERS_NAMED) return `voters absent for up to ${longest}`;
  const absences = everyAbsence(voters);
  if (absences.length <= 1) return absences.join();
  const limits = [...new Set(voters.flatMap(({ limits }) => limits))];
  const exceeded = limits.length === 0 ? "" : ` (${limits.join(" and ")} exceeded)`;
  return `${servers.join(", ")} out of the quorum for up to ${longest}${exceeded}`;
}

/** True for a measure that is about partitions, and so has a figure for each kind of topic. */
export function isOfPartitions(
  field: string,
): field is keyof PartitionHealth & HealthMeasure["field"] {
  const isMeasure = HEALTH_MEASURES.some((measure) => measure.field === field);
  return isMeasure && field !== "noQuorum" && field !== "noController";
}
