/** A real leader proposes to remove no follower that has recently had its whole log. */
import { formatTime, MILLISECOND, type Micros } from "../../../src/sim/index.ts";
import { proposedIsrs } from "../decode/alter-partition.ts";
import type { ReplicaLimits, ReplicaState, Report } from "../decode/probe-reports.ts";
import type { Message } from "../network/broker-traffic.ts";
import type { NodeParts, NodeRules } from "./node-rules.ts";

/** A leader in one partition epoch. Each time is -1 until it is known. */
interface Term {
  state: ReplicaState;
  appendedAt: Micros;
  /** When the leader's log last got to an end that the whole ISR then caught up with. */
  caughtUpAt: Micros;
}

export class ShrinkCauses implements NodeRules {
  readonly #parts: NodeParts;
  readonly #terms = new Map<string, Term>();
  readonly #limits = new Map<string, ReplicaLimits>();

  constructor(parts: NodeParts) {
    this.#parts = parts;
  }

  reported(state: Report): void {
    if (state.kind === "limits") this.#limits.set(state.name, state);
    else if (state.kind === "stopped") this.#terms.delete(state.name);
    if (state.kind !== "replica" || state.leader !== this.#parts.id) return;
    const name = `${state.topic}-${state.partition}`;
    const term = this.#terms.get(name);
    if (term?.state.partitionEpoch !== state.partitionEpoch) {
      this.#terms.set(name, { state, appendedAt: -1, caughtUpAt: -1 });
      return;
    }
    if (state.logEndOffset > term.state.logEndOffset) term.appendedAt = this.#parts.clock.now;
    if (state.highWatermark === state.logEndOffset && !this.#limits.get(name)?.isIsrPending)
      term.caughtUpAt = term.appendedAt;
    term.state = state;
  }

  heard({ type, bytes }: Message): void {
    if (type !== "AlterPartition.request") return;
    const { clock, config, caused } = this.#parts;
    for (const { topicId, partition, partitionEpoch, isr } of proposedIsrs(bytes)) {
      for (const [name, { state, caughtUpAt }] of this.#terms) {
        if (state.topicId !== topicId || state.partition !== partition) continue;
        if (state.partitionEpoch !== partitionEpoch || caughtUpAt < 0) continue;
        const leaving = state.isr.find((id) => !isr.includes(id));
        const lag = clock.now - caughtUpAt;
        const isEarly =
          leaving !== undefined && lag < 0.9 * config["replica.lag.time.max.ms"] * MILLISECOND;
        caused(
          isEarly
            ? `proposed to remove broker ${leaving} from the ISR of ${name} after a lag of at most ${formatTime(lag)}`
            : null,
        );
      }
    }
  }
}
