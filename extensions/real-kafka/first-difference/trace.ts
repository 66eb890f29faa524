/** Records the messages and state changes of a trial on real Kafka, to compare it with another. */

import type { EventHeader } from "../../../src/campaign/results/patch-difference.ts";
import type { Micros } from "../../../src/sim/index.ts";
import type { Trial, TrialOptions } from "../../../src/trial/trial.ts";
import { MessageDecoder } from "../../real-kafka/network/message-decoder.ts";

export interface TraceEvent extends EventHeader {
  readonly value: unknown;
  /** Returns the fields of a message. */
  readonly decode?: () => unknown;
}

export class Trace {
  readonly events: TraceEvent[] = [];
  #trial: Trial | null = null;

  /** When a changed method first ran, or null if none did. */
  get changeRanAt(): Micros | null {
    return this.#trial?.cluster.evidence?.changeRanAt ?? null;
  }

  /** Returns options whose first run is recorded here. */
  recording(options: TrialOptions): TrialOptions {
    const onWorld = (trial: Trial): void => {
      options.onWorld?.(trial);
      if (this.#trial === null) this.#attach(trial);
    };
    return { ...options, onWorld };
  }

  #attach(trial: Trial): void {
    this.#trial = trial;
    const { world } = trial;
    const nameOf = (node: number): string => world.nodes[node]?.name ?? "the cluster";
    const decoder = new MessageDecoder();
    world.observers.onAny((value, node, at) => {
      this.events.push({ at, name: value.kind, node: nameOf(node), value });
    });
    world.network.tap = {
      sent: (from, to, service, value) => {
        const route = { name: service.typeOf(value), node: nameOf(from), to: nameOf(to) };
        this.events.push({ at: world.now, ...route, value, decode: decoder.add(from, to, value) });
      },
      arrived: () => {},
    };
  }
}
