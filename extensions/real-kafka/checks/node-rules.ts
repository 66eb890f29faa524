/** The types shared by the rules that check one process of a real KRaft cluster. */
import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import type { DutyStep } from "../../../src/model/kafka/duty-steps.ts";
import type { Micros, SimNode } from "../../../src/sim/index.ts";
import type { Watcher } from "../nodes/real-machine.ts";
import type { Chore } from "./chores.ts";

/** Records one evaluation of a check. `problem` follows the node's name, and is null if the check held. */
export type Rule = (problem: string | null) => void;

export interface NodeParts {
  /** The ID of the broker or controller. */
  readonly id: number;
  readonly node: SimNode;
  readonly config: BrokerConfig;
  readonly shadow: KafkaShadow;
  readonly clock: { readonly now: Micros };
  /** BackgroundWorkDone. */
  readonly done: Rule;
  /** ChangesHaveCauses. */
  readonly caused: Rule;
  /** Passes a step to the duties that the model shares. */
  readonly observe: (step: DutyStep) => void;
}

export interface NodeRules
  extends Partial<
    Pick<Watcher, "reported" | "served" | "heard" | "logged" | "turnEnded" | "stopped">
  > {
  /** Called from time to time, while the process waits for no sync. */
  chores?(workingTime: Micros): Iterable<Chore>;
}

/** Extends a watcher to pass everything on to the rules that `create` returns for each process. */
export function withNodeRules(
  watcher: Watcher,
  create: (node: number) => readonly NodeRules[],
): Watcher {
  let all: readonly NodeRules[] = [watcher];
  return {
    ...watcher,
    started(context) {
      watcher.started(context);
      all = [watcher, ...create(context.node)];
    },
    reported(report) {
      for (const one of all) one.reported?.(report);
    },
    served(message, request) {
      for (const one of all) one.served?.(message, request);
    },
    heard(message, peer) {
      for (const one of all) one.heard?.(message, peer);
    },
    logged(line) {
      for (const one of all) one.logged?.(line);
    },
    turnEnded() {
      for (const one of all) one.turnEnded?.();
    },
    stopped() {
      for (const one of all) one.stopped?.();
    },
  };
}
