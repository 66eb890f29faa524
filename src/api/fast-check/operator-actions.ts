/** Generates operator actions, each after those that it needs in order to take effect. */
import * as fc from "fast-check";
import { brokerIds } from "../../scenario/cluster/broker-ids.ts";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../sim/index.ts";
import { durations, oneOf } from "./choices.ts";
import { timeOf } from "./fault-fields.ts";
import { checkCount, checkList, checkNames, checkOptions, readDuration } from "./options.ts";
import { nameOfInput, originOf, withOrigin } from "./origins.ts";
import { windowOf } from "./pace.ts";
import { Paced } from "./paced.ts";
import type { Site } from "./scenario/site.ts";
import { Sublists } from "./shrink-list.ts";
import { Whole } from "./situations.ts";

/** An entry of a scenario's `admin:` list. */
export type OperatorAction = AdminEntry;

/** What the generated actions work on. */
interface Subject {
  readonly topic: string;
  /** Such as `orders-0`. */
  readonly partition: string;
  readonly brokers: number[];
  /** The fewest and the most replicas that a reassignment leaves. */
  readonly least: number;
  readonly most: number;
}

/** The operations that are valid on any generated cluster, at any time. */
const ACTIONS = {
  elect: () => fc.constant({ elect: "preferred" as const }),
  reassign: ({ partition, brokers, least, most }: Subject) =>
    fc.record({
      reassign: fc.constant(partition),
      to: fc.shuffledSubarray(brokers, { minLength: least, maxLength: most }),
    }),
  "cancel-reassignment": ({ partition }: Subject) =>
    fc.constant({ "cancel-reassignment": partition }),
  "add-partitions": ({ topic }: Subject) =>
    fc.record({ "add-partitions": fc.constant(topic), count: oneOf([4, 5]) }),
  configure: ({ topic }: Subject) =>
    fc.record({
      configure: fc.constant(topic),
      set: fc.record({ "min.insync.replicas": oneOf([2, 1]) }),
    }),
  "delete-records": ({ partition }: Subject) => fc.constant({ "delete-records": partition }),
} satisfies { [Operation in keyof AdminEntry]?: unknown };

/** The options of `operatorActions`. */
export interface OperatorActionOptions {
  /** Defaults to `elect`, `reassign` and `cancel-reassignment`. The others can delete records, reorder a key or change a setting. */
  readonly kinds?: readonly (keyof typeof ACTIONS)[];
  /** Reassignments choose among this many brokers. Defaults to 3, or to all brokers of a `scenario`. */
  readonly brokers?: number;
  /** The fewest replicas that a reassignment leaves. Defaults to 2. In a `scenario`, it keeps their number by default. */
  readonly minReplicas?: number;
  /** Defaults to 3. */
  readonly maxActions?: number;
  /** Actions happen within this time after the load starts. Defaults to `"6s"`, scaled to the timeouts. */
  readonly within?: string;
}

/**
 * Generates lists of operator actions, which may be empty. For broker restarts, use the fault kinds `stop`
 * and `rolling-restart`. If `kinds` has `reassign`, an election or a cancellation follows the reassignments
 * that give it something to do. Those count toward `maxActions`. If it is too low for all of them, the
 * earliest are left out, and the election or cancellation may have no effect.
 *
 * @example
 * operatorActions({ kinds: ["reassign"], minReplicas: 1 });
 */
export function operatorActions(
  options: OperatorActionOptions = {},
): fc.Arbitrary<readonly OperatorAction[]> {
  const known = ["kinds", "brokers", "minReplicas", "maxActions", "within"];
  checkOptions("operatorActions option", options, known);
  const { kinds = ["elect", "reassign", "cancel-reassignment"] } = options;
  checkList("kinds", kinds, "operator action");
  checkNames("operator action", kinds, Object.keys(ACTIONS));
  const { brokers = 3, minReplicas = 2, maxActions = 3, within } = options;
  checkCount("maxActions", maxActions, 1);
  checkCount("minReplicas", minReplicas, 1);
  if (options.brokers !== undefined) checkCount("brokers", brokers, minReplicas);
  for (const name of ["brokers", "minReplicas"] as const) {
    if (options[name] === undefined || kinds.includes("reassign")) continue;
    throw new RangeError(`${name}: has no effect unless kinds includes "reassign"`);
  }
  const given = within === undefined ? undefined : readDuration("within", within);
  const generated = (action: OperatorAction): OperatorAction =>
    withOrigin(action, {
      options: options.kinds ? [nameOfInput("operator action", kindOfAction(action))] : [],
      within: given,
    });
  const seriesUntil = (latest: Micros, subject: Subject): fc.Arbitrary<OperatorAction[]>[] =>
    kinds.map((kind) => {
      const needed = kinds.includes("reassign") ? preparationsOf(kind, subject) : [];
      return fc
        .tuple(
          new Sublists([...Array(needed.length + 1).keys()].slice(-maxActions)),
          durations(100 * MILLISECOND, latest),
          ACTIONS[kind](subject) as fc.Arbitrary<object>,
          fc.tuple(...needed),
        )
        .map(([kept, at, operation, preparations]) =>
          [...preparations.map((prepare) => prepare(timeOf(at))), { at, ...operation }]
            .filter((_, i) => kept.includes(i))
            .map(generated),
        );
    });
  const joinIfRoom = (all: OperatorAction[], series: OperatorAction[]): OperatorAction[] =>
    all.length + series.length > maxActions ? all : [...all, ...series];
  const isAllowed = (action: OperatorAction, { brokers: ids, least, most }: Subject): boolean =>
    kinds.some((kind) => kind in action && kind !== "configure") &&
    action.elect !== "unclean" &&
    (action.to ?? ids).length >= least &&
    (action.to ?? []).length <= most &&
    (action.to ?? []).every((id) => ids.includes(id));
  return new Paced((pace) => {
    const latest = given ?? windowOf(pace);
    const subject = subjectOf(options, pace.site);
    const offered = pace.offer?.take("admin", (actions) => {
      const fit = actions.every(
        (one) => isAllowed(one as OperatorAction, subject) && timeOf(one["at"]) <= latest,
      );
      return fit && actions.length <= maxActions
        ? null
        : "operatorActions() does not allow its actions.";
    });
    if (!offered)
      return fc
        .array(fc.oneof(...seriesUntil(latest, subject)), { maxLength: maxActions, size: "max" })
        .map((series) => series.reduce(joinIfRoom, []));
    const all = offered.map((one) =>
      withOrigin(one as OperatorAction, { options: [], within: given }),
    );
    return new Whole(all);
  });
}

/** Throws RangeError if the scenario lacks a topic, or the brokers that the options ask for. */
function subjectOf(options: OperatorActionOptions, site: Site | undefined): Subject {
  if (site === undefined) {
    const { minReplicas: least = 2, brokers: most = Math.max(3, least) } = options;
    const brokers = Array.from({ length: most }, (_, i) => i + 1);
    return { topic: "orders", partition: "orders-0", brokers, least, most };
  }
  const { topic, partition, layout } = site;
  if (topic === undefined) throw new RangeError("operatorActions: the scenario has no topic");
  const all = brokerIds(layout.scenario.cluster);
  for (const name of ["brokers", "minReplicas"] as const) {
    if ((options[name] ?? 0) <= all.length) continue;
    throw new RangeError(`${name}: expected at most ${all.length}, the scenario's brokers`);
  }
  const brokers = all.slice(0, options.brokers);
  const least = options.minReplicas ?? Math.min(topic.replicationFactor, brokers.length);
  const most = Math.min(Math.max(least, topic.replicationFactor), brokers.length);
  return { topic: topic.name, partition: `${topic.name}-${partition}`, brokers, least, most };
}

/** Such as `reassign`. */
export function kindOfAction(action: OperatorAction): string {
  return Object.keys(action).find((name) => name !== "at" && name !== "mayFail") as string;
}

/** Generates the reassignments that give an action something to do, each as a function of the action's time. */
function preparationsOf(
  kind: keyof typeof ACTIONS,
  { partition, brokers, least, most: all }: Subject,
): fc.Arbitrary<(at: Micros) => OperatorAction>[] {
  const reassignment = (minLength: number, maxLength: number, before: (at: Micros) => Micros) =>
    fc.shuffledSubarray(brokers, { minLength, maxLength }).map((to) => (at: Micros) => ({
      at: formatDuration(Math.max(0, before(at))),
      reassign: partition,
      to,
    }));
  const halfway = (at: Micros): Micros => Math.floor(at / 2 / MILLISECOND) * MILLISECOND;
  // The leader keeps its role when another replica becomes the preferred one.
  if (kind === "elect") return [reassignment(least, all, halfway)];
  if (kind !== "cancel-reassignment") return [];
  // A reassignment is in progress only until the replicas that it adds have copied a short log.
  const adding = reassignment(all, all, (at) => at - MILLISECOND);
  return least < all ? [reassignment(least, all - 1, halfway), adding] : [adding];
}

/** Raises the count of each generated `add-partitions` above the number that the topic has by then. */
export function fitToTopic(
  actions: readonly OperatorAction[],
  partitions = 1,
): readonly OperatorAction[] {
  const topic = actions.find((one) => originOf(one) && one["add-partitions"])?.["add-partitions"];
  if (topic === undefined) return actions;
  const additions = actions.filter((action) => action["add-partitions"] === topic);
  let fitted = actions;
  let count = partitions;
  for (const action of additions.sort((a, b) => timeOf(a.at) - timeOf(b.at))) {
    const origin = originOf(action);
    count = Math.max(action.count ?? 0, origin === undefined ? count : count + 1);
    if (origin !== undefined && count !== action.count)
      fitted = fitted.with(actions.indexOf(action), withOrigin({ ...action, count }, origin));
  }
  return fitted;
}
