/** Decides whether faults keep to the option `maxDown`, before they run. */

import { KINDS } from "../../../faults/plan.ts";
import { parseTarget, type Target } from "../../../faults/targets.ts";
import { type Micros, parseDuration, SECOND } from "../../../sim/index.ts";
import { DownLimit, exactly, type Selection } from "../../../trial/down/down-limit.ts";
import type { Domain, Layout } from "../../../trial/down/layout.ts";
import { type FaultFields, kindOf } from "../fault-fields.ts";
import type { MaxDown } from "../fault-plan-options.ts";

/** The nodes that a fault may keep down, and the time until they are back. */
interface Span {
  readonly from: Micros;
  readonly to: Micros;
  readonly selections: readonly Selection[];
}

export class PlanLimit extends DownLimit {
  /** The time that a server gets to rejoin after a fault. A killed broker first waits for its old session. */
  readonly recovery: Micros;
  readonly #layout: Layout;

  /** Throws RangeError if the scenario lacks the unit of a limit. */
  constructor(layout: Layout, maxDown: MaxDown) {
    super(layout, maxDown);
    this.#layout = layout;
    this.recovery = Math.ceil((1.25 * layout.session) / SECOND) * SECOND + SECOND;
  }

  allowsTargets(targets: readonly string[]): boolean {
    return this.allows(targets.flatMap((target) => this.select(target)));
  }

  allowsPlan(plan: readonly FaultFields[]): boolean {
    const spans = plan.map((fault) => this.#spanOf(fault));
    return spans.every(({ from: time }) =>
      this.allows(
        spans.flatMap((one) => (one.from <= time && time < one.to ? one.selections : [])),
      ),
    );
  }

  /** Returns an upper bound of the nodes that a target matches. */
  select(target: string): Selection[] {
    return selectionsOf(parseTarget(target), this.#layout);
  }

  #spanOf(fault: FaultFields): Span {
    const kind = kindOf(fault);
    const { duration, expand, fields } = KINDS[kind];
    const timeOf = (field: string): Micros | null => parseDuration(String(fault[field]));
    const byDefault = duration.rule === "default" ? duration.duration : 0;
    const length = timeOf("for") ?? (duration.rule === "until-heal" ? Infinity : byDefault);
    const gap = timeOf("by") ?? Number(fields.find(({ name }) => name === "by")?.fallback ?? 0);
    const from = timeOf("at") ?? 0;
    const all = this.select(String(fault[kind]));
    const isRolling = isRollingKind(fault);
    const steps = isRolling ? all.reduce((sum, { count }) => sum + count, 0) : 1;
    const among = [...new Set(all.flatMap((one) => one.among))];
    const once = isRolling && gap >= this.recovery ? [{ count: 1, among }] : all;
    const lasting = steps * (length + (expand === undefined ? 0 : gap));
    const to = fault["when"] === undefined ? from + lasting + this.recovery : Infinity;
    return {
      from,
      to,
      selections: Array(Number(fault["repeat"] ?? 1))
        .fill(once)
        .flat(),
    };
  }
}

/** True if the fault restarts its targets one after another, with the pause in its field `by`. */
export function isRollingKind(fault: FaultFields): boolean {
  const { expand, effects } = KINDS[kindOf(fault)];
  return expand !== undefined && effects.node?.shutdown !== undefined;
}

function selectionsOf(target: Target, layout: Layout): Selection[] {
  const { brokers, quorum, scenario } = layout;
  switch (target.type) {
    case "node": {
      const [, controller] = /^ctl(\d+)$/.exec(target.name) ?? [];
      return [exactly([quorum[Number(controller) - 1] ?? target.name])];
    }
    case "word":
      return [selectionOfWord(target.word, layout)];
    case "role": {
      const topic = scenario.topics.find(({ name }) => name === target.topic);
      const replicas = topic?.replicationFactor ?? brokers.length;
      const others = target.role.endsWith("followers") ? replicas - 1 : replicas;
      return [{ count: target.role === "leader" ? 1 : others, among: brokers }];
    }
    case "coordinator":
      return [{ count: 1, among: brokers }];
    case "rack":
      return [nodesOf(layout.racks, `rack(${target.rack})`)];
    case "zone":
      return [nodesOf(layout.zones, `zone(${target.zone})`)];
    case "union":
      return target.of.flatMap((part) => selectionsOf(part, layout));
    case "except":
      return selectionsOf(target.of, layout);
    default: {
      const parts = selectionsOf(target.of, layout);
      const all = parts.reduce((sum, { count }) => sum + count, 0);
      const half = Math.floor(all / 2) + Number(target.type === "majority");
      const count = Math.min(all, target.type === "some" ? target.count : half);
      return [{ count, among: [...new Set(parts.flatMap(({ among }) => among))] }];
    }
  }
}

function nodesOf(domains: readonly Domain[], name: string): Selection {
  return exactly(domains.find(({ target }) => target === name)?.nodes ?? []);
}

function selectionOfWord(word: string, layout: Layout): Selection {
  const { nodes, brokers, quorum, servers, scenario } = layout;
  const selections: { readonly [word: string]: Selection } = {
    controller: { count: 1, among: scenario.cluster.controllers === undefined ? brokers : quorum },
    "controller-leader": { count: 1, among: quorum },
    "zk-leader": { count: 1, among: quorum },
    "zk-followers": { count: quorum.length - 1, among: quorum },
    controllers: exactly(quorum),
    zookeeper: exactly(quorum),
    brokers: exactly(brokers),
    servers: exactly(servers),
    clients: exactly(nodes.filter((name) => !servers.includes(name))),
    none: exactly([]),
  };
  return selections[word] ?? exactly(nodes);
}
