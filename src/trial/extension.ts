/** How an extension joins a trial. The core declares these interfaces, and the entry files pass them in. */
import type { Finding } from "../checks/finding.ts";
import type { ClusterFacts } from "../checks/invariants/index.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { Liveness } from "../cluster/liveness.ts";
import type { FaultInjector } from "../faults/injector.ts";
import type { Scenario } from "../scenario/scenario.ts";
import type { ClientLibrary } from "../workloads/client-factory.ts";
import type { HistoryRecorder } from "../workloads/history-recorder.ts";
import type { InputScript } from "../workloads/input-script.ts";
import type { Encoders } from "../workloads/produce.ts";
import type { Participant } from "./participant.ts";

/** What an extension can use of the trial that is being built. */
export interface TrialParts {
  readonly cluster: Cluster;
  readonly scenario: Scenario;
  readonly seed: string;
  /** True if a recorded plan takes the place of the scenario's faults. */
  readonly isReplay: boolean;
  readonly facts: ClusterFacts;
  readonly liveness: Liveness;
  readonly injector: FaultInjector;
  readonly recorder: HistoryRecorder;
  readonly script: InputScript | undefined;
  readonly report: (finding: Finding) => void;
  /** Records that a check was skipped for `reason`, or that it was evaluated if `reason` is null. */
  readonly record: (check: string, reason: string | null) => void;
  /** Marks the trial as inconclusive. */
  readonly unknown: (why: string) => void;
}

/** What an extension adds to one trial. */
export interface Additions {
  /** Runs the built-in workloads in place of the model's clients. */
  readonly clients?: ClientLibrary | undefined;
  /** Returns the encoders for an entry of `producers`. */
  readonly encodersOf?: (index: number, topics: readonly { readonly name: string }[]) => Encoders;
  /** Called after the built-in clients have their nodes, because the order of nodes affects the trial. */
  readonly participants: () => readonly Participant[];
}

/** Returns the first field of a scenario that the core cannot run by itself, or null. */
export function fieldNeedingExtension(scenario: Scenario): string | null {
  const lists = ["apps", "checks", "services"] as const;
  const hasSchemas = scenario.producers.some((group) => group.keySchema ?? group.valueSchema);
  if (scenario.clients !== undefined) return "clients";
  return lists.find((field) => scenario[field].length > 0) ?? (hasSchemas ? "producers" : null);
}
