/** A coordinator that loads a classic group knows only the selected assignor of each member. */

import { formatTime, type Observers } from "../../sim/index.ts";
import type { Excuse } from "../excuse.ts";
import type { Subject } from "../finding.ts";
import type { KafkaShadow } from "../invariants/shadow/kafka-shadow.ts";
import type { Waiver, WaiverRegistry } from "./registry.ts";

/** The `excusedAs` of a finding about a classic member that is not in its group. */
export function joinsWith(assignors: readonly string[]): Excuse {
  return { kind: "not-admitted", assignors };
}

interface StoredGroup {
  readonly generation: number;
  readonly assignor: string;
  waiver?: Waiver;
}

export function watchForgottenAssignors(
  observers: Observers,
  shadow: KafkaShadow,
  registry: WaiverRegistry,
): void {
  /** The classic groups that have members. */
  const stored = new Map<string, StoredGroup>();
  shadow.view.groups.stored.onRecord((record, at) => {
    if (record.type !== "classicGroup") return;
    const { group, value: now } = record;
    const last = stored.get(group);
    if (now?.generation === last?.generation) return;
    last?.waiver?.close(at);
    if (now === null || now.assignor === "") stored.delete(group);
    else stored.set(group, { ...now });
  });
  observers.on("CoordinatorLoaded", ({ broker, groups }, _node, at) => {
    for (const group of groups) {
      const own = stored.get(group);
      if (own === undefined) continue;
      const isReached = (_: unknown, finding?: Subject): boolean =>
        finding?.group === group &&
        typeof finding.excusedAs === "object" &&
        finding.excusedAs.kind === "not-admitted" &&
        !finding.excusedAs.assignors.includes(own.assignor);
      const because = `broker ${broker} loaded ${group} at ${formatTime(at)} with only the assignor ${own.assignor}, which the member lacks`;
      own.waiver ??= registry.open("assignors-forgotten", { at, because, isReached });
    }
  });
}
