/** Generates operator actions, each after those that it needs in order to take effect. */
import * as fc from "fast-check";
import type { AdminEntry } from "../../scenario/schema/admin-schema.ts";
import { formatDuration, MILLISECOND, type Micros } from "../../sim/index.ts";
import { durations, oneOf } from "./choices.ts";
import { timeOf } from "./fault-fields.ts";
import { checkCount, checkList, checkNames, checkOptions, readDuration } from "./options.ts";
import { nameOfInput, originOf, withOrigin } from "./origins.ts";
import { windowOf } from "./pace.ts";
import { Paced } from "./paced.ts";
import { Sublists } from "./shrink-list.ts";
import { Whole } from "./situations.ts";

/** An entry of a scenario's `admin:` list. */
export type OperatorAction = AdminEntry;

/** The operations that are valid on any generated cluster, at any time. */
const ACTIONS = {
  elect: () => fc.constant({ elect: "preferred" as const }),
  reassign: (brokers: number[], least: number) =>
    fc.record({
      reassign: fc.constant("orders-0"),
      to: fc.shuffledSubarray(brokers, { minLength: least }),
    }),
  "cancel-reassignment": () => fc.constant({ "cancel-reassignment": "orders-0" }),
  "add-partitions": () =>
    fc.record({ "add-partitions": fc.constant("orders"), count: oneOf([4, 5]) }),
  configure: () =>
    fc.record({
      configure: fc.constant("orders"),
      set: fc.record({ "min.insync.replicas": oneOf([2, 1]) }),
    }),
  "delete-records": () => fc.constant({ "delete-records": "orders-0" }),
} satisfies { [Operation in keyof AdminEntry]?: unknown };

/** The options of `operatorActions`. */
export interface OperatorActionOptions {
  /** Defaults to `elect`, `reassign` and `cancel-reassignment`. The others can delete records, reorder a key or change a setting. */
  readonly kinds?: readonly (keyof typeof ACTIONS)[];
  /** Reassignments choose among this many brokers. Defaults to 3. */
  readonly brokers?: number;
  /** The fewest replicas that a reassignment leaves. Defaults to 2. */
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
  checkCount("brokers", brokers, minReplicas);
  for (const name of ["brokers", "minReplicas"] as const) {
    if (options[name] === undefined || kinds.includes("reassign")) continue;
    throw new RangeError(`${name}: has no effect unless kinds includes "reassign"`);
  }
  const ids = Array.from({ length: brokers }, (_, i) => i + 1);
  const given = within === undefined ? undefined : readDuration("within", within);
  const generated = (action: OperatorAction): OperatorAction =>
    withOrigin(action, {
      options: options.kinds ? [nameOfInput("operator action", kindOfAction(action))] : [],
      within: given,
    });
  const seriesUntil = (latest: Micros): fc.Arbitrary<OperatorAction[]>[] =>
    kinds.map((kind) => {
      const needed = kinds.includes("reassign") ? preparationsOf(kind, ids, minReplicas) : [];
      return fc
        .tuple(
          new Sublists([...Array(needed.length + 1).keys()].slice(-maxActions)),
          durations(100 * MILLISECOND, latest),
          ACTIONS[kind](ids, minReplicas) as fc.Arbitrary<object>,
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
  const isAllowed = (action: OperatorAction): boolean =>
    kinds.some((kind) => kind in action && kind !== "configure") &&
    action.elect !== "unclean" &&
    (action.to ?? ids).length >= minReplicas &&
    (action.to ?? []).every((id) => ids.includes(id));
  return new Paced((pace) => {
    const latest = given ?? windowOf(pace);
    const offered = pace.offer?.take("admin", (actions) => {
      const fit = actions.every(
        (one) => isAllowed(one as OperatorAction) && timeOf(one["at"]) <= latest,
      );
      return fit && actions.length <= maxActions
        ? null
        : "operatorActions() does not allow its actions.";
    });
    if (!offered)
      return fc
        .array(fc.oneof(...seriesUntil(latest)), { maxLength: maxActions, size: "max" })
        .map((series) => series.reduce(joinIfRoom, []));
    const all = offered.map((one) =>
      withOrigin(one as OperatorAction, { options: [], within: given }),
    );
    return new Whole(all);
  });
}

/** Such as `reassign`. */
export function kindOfAction(action: OperatorAction): string {
  return Object.keys(action).find((name) => name !== "at") as string;
}

/** Generates the reassignments that give an action something to do, each as a function of the action's time. */
function preparationsOf(
  kind: keyof typeof ACTIONS,
  brokers: number[],
  least: number,
): fc.Arbitrary<(at: Micros) => OperatorAction>[] {
  const reassignment = (minLength: number, maxLength: number, before: (at: Micros) => Micros) =>
    fc.shuffledSubarray(brokers, { minLength, maxLength }).map((to) => (at: Micros) => ({
      at: formatDuration(Math.max(0, before(at))),
      reassign: "orders-0",
      to,
    }));
  const halfway = (at: Micros): Micros => Math.floor(at / 2 / MILLISECOND) * MILLISECOND;
  const all = brokers.length;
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
  const additions = actions.filter((action) => action["add-partitions"] === "orders");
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
