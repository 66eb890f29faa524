/** The model's Raft voters and one broker (node 0) in isolation, without controllers. */
import type { BrokerConfig } from "../../../../src/model/kafka/config.ts";
import type { Transport } from "../../../../src/model/kafka/quorum/peers.ts";
import type { QuorumOptions } from "../../../../src/model/kafka/quorum/quorum-state.ts";
import { RaftNode } from "../../../../src/model/kafka/quorum/raft-node.ts";
import { kafkaDecisions } from "../../../../src/model/kafka/releases.ts";
import type {
  ControllerRequest,
  QuorumApi,
} from "../../../../src/model/protocol/controller-service.ts";
import { endOfBatch } from "../../../../src/model/protocol/metadata-records.ts";
import type { ReplacedByVariant } from "../../../../src/model/variants/registry.ts";
import { Disk, MILLISECOND, type RandomStream } from "../../../../src/sim/index.ts";
import { ManualTime } from "../manual-time.ts";
import type { ModelSide, RandomStep } from "../subject.ts";
import { ManualNetwork } from "./network.ts";

export type QuorumStep = RandomStep &
  (
    | { readonly kind: "wait"; readonly ms: number }
    | { readonly kind: "deliver" | "fail"; readonly link: string }
    | { readonly kind: "restart" | "resign" | "append"; readonly node: number }
  );

interface Process {
  readonly raft: RaftNode;
  readonly time: ManualTime;
  readonly disk: Disk;
  /**
   * The notifications to its listener: the committed end offset, and the last epoch in which it was
   * elected.
   */
  readonly notified: { committed: number; elected: number };
}

export class QuorumModel implements ModelSide<QuorumStep> {
  readonly network = new ManualNetwork();
  /** The step count, from which both sides derive their random numbers. */
  steps = 0;
  readonly #options: Omit<QuorumOptions, "context" | "id">;
  readonly #processes: Process[] = [];
  /** The clock for delayed fetches, which Kafka completes on another thread. */
  readonly #purgatory = new ManualTime();
  #hasHalted = false;

  constructor(count: number, config: BrokerConfig, variant: ReplacedByVariant) {
    const voters = Array.from({ length: count }, (_, i) => ({ id: i + 1, node: i + 1 }));
    this.#options = {
      voters,
      config,
      clusterId: "cluster",
      decisions: kafkaDecisions(config, variant).quorum,
    };
    this.#purgatory.pass(10_000 * MILLISECOND);
    for (let node = 0; node <= count; node++) this.#start(node, new Disk());
    this.#pass(0);
  }

  /** There can be several if a former leader has not learned of its successor. */
  get leaders(): number[] {
    return this.#processes.flatMap(({ raft }, node) => (raft.role === "leader" ? [node] : []));
  }

  decide(step: QuorumStep): string {
    this.steps++;
    if ("node" in step) {
      const { raft, disk } = this.#processes[step.node] as Process;
      if (step.kind === "restart") this.#start(step.node, disk);
      else if (step.kind === "resign") raft.resign(raft.epoch);
      else raft.append(raft.epoch, [{ type: "NoOp" }]);
    } else if (step.kind === "deliver") this.network.deliver(step.link);
    else if (step.kind === "fail") this.network.answer(step.link, null);
    this.#pass(step.kind === "wait" ? step.ms : 0);
    return this.#hasHalted ? "fault" : "ok";
  }

  /** Advances time. Nodes wake only at the end, as after a pause. */
  #pass(ms: number): void {
    this.#purgatory.advance(ms * MILLISECOND);
    for (const { time } of this.#processes) {
      time.pass(ms * MILLISECOND);
      time.advance(0);
    }
  }

  #start(node: number, disk: Disk): void {
    const time = new ManualTime();
    time.pass(this.#purgatory.now);
    const random = this.#randomOf(node);
    const own = time.context(random, disk);
    const context = Object.assign(time.context(random, disk), {
      alive: true,
      after: this.#purgatory.context(random).after,
      sync: (_file: unknown, done: () => void) => own.after(0, done),
      exit: () => {
        this.#hasHalted = true;
      },
    });
    const notified = { committed: 0, elected: -1 };
    const transport = this.#transportOf(node, () => this.#processes[node]?.time === time);
    const raft = new RaftNode(
      { ...this.#options, context, id: node === 0 ? -1 : node, transport },
      {
        committed: (batches) => {
          for (const batch of batches) notified.committed = endOfBatch(batch);
        },
        elected: (epoch) => {
          notified.elected = epoch;
        },
        loaded: () => {},
        leaderChanged: () => {},
      },
    );
    this.#processes[node] = { raft, time, disk, notified };
    raft.start();
  }

  #randomOf(node: number): RandomStream {
    const below = (bound: number) => (this.steps * 7919 + node * 337) % bound;
    const others = this.#options.voters.map(({ id }) => id).filter((id) => id !== node);
    // Kafka starts at a random voter and picks the first one that is free.
    const pick = (free: readonly number[]) =>
      free.find((id) => others.indexOf(id) >= below(others.length)) ?? free[0];
    return { below, pick } as RandomStream;
  }

  #transportOf(from: number, isAlive: () => boolean): Transport {
    return {
      repetitionPauseMs: 0,
      linkTo: (to) => ({
        ask: (api, body, _timeoutMs, answered) => {
          const request = { api, body } as ControllerRequest<QuorumApi>;
          this.network.send(`${from}>${to}`, request, {
            arrive: (reply) => this.#processes[to]?.raft.handle(request, reply),
            answered: (response) => {
              if (isAlive()) answered(response as Parameters<typeof answered>[0]);
            },
          });
        },
      }),
    };
  }

  state(): string {
    const nodes = this.#processes.map(({ raft, notified }, node) => {
      const role = `role=${raft.role} leader=${raft.leaderId}@${raft.epoch}`;
      return `n${node} ${role} end=${raft.logEndOffset} committed=${notified.committed} elected=${notified.elected}`;
    });
    return [...nodes, ...this.network.state()].join(" | ");
  }
}
