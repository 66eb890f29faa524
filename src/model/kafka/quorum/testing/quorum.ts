/** Test fixture: Raft voters and observers without a controller. */

import { SECOND, type SimNode, World } from "../../../../sim/index.ts";
import type {
  ControllerRequest,
  ControllerRequestBody,
  ControllerResponseBody,
  QuorumApi,
  VoterApi,
} from "../../../protocol/controller-service.ts";
import type { MetadataBatch, MetadataSnapshot } from "../../../protocol/metadata-records.ts";
import { replacedBy } from "../../../variants/registry.ts";
import { type BrokerConfig, brokerConfig } from "../../config.ts";
import { kafkaDecisions } from "../../releases.ts";
import { listenForControllers } from "../controller-listener.ts";
import type { QuorumObservation } from "../observations.ts";
import { RaftNode } from "../raft-node.ts";

export interface QuorumSetup {
  readonly voters?: number;
  readonly observers?: number;
  /** The number of initial voters of a dynamic quorum. If absent, the quorum is static. */
  readonly firstVoters?: number;
  readonly seed?: string;
  readonly config?: Partial<BrokerConfig>;
  readonly variant?: string;
  readonly start?: boolean;
}

/** The events that a node's listener received. */
export interface Told {
  committed: MetadataBatch[];
  loaded: MetadataSnapshot[];
  elected: number[];
}

export class TestQuorum {
  readonly world: World;
  readonly nodes: SimNode[] = [];
  readonly rafts: RaftNode[] = [];
  readonly reported: Told[] = [];
  readonly facts: (QuorumObservation & { readonly at: number })[] = [];

  constructor({ voters = 3, observers = 0, ...setup }: QuorumSetup = {}) {
    const asserts = setup.variant === undefined;
    this.world = new World({ seed: setup.seed ?? "1", checked: true, asserts });
    const ids = Array.from({ length: voters }, (_, i) => ({ id: i + 1, node: i }));
    const { firstVoters } = setup;
    const version = firstVoters === undefined ? 0 : 1;
    const config = brokerConfig({ "kraft.version": version, ...setup.config });
    const first =
      firstVoters === undefined
        ? {}
        : { firstVoters: ids.slice(0, firstVoters).map((one) => one.id) };
    const { quorum: decisions } = kafkaDecisions(config, replacedBy(setup.variant ?? null));
    for (let i = 0; i < voters + observers; i++) {
      const node = this.world.addNode({
        name: i < voters ? `ctl${i + 1}` : `o${i - voters + 1}`,
        group: "controller",
        factory: (context) => {
          const reported: Told = { committed: [], loaded: [], elected: [] };
          const id = i < voters ? i + 1 : -1;
          const options = {
            context,
            id,
            voters: ids,
            clusterId: "test",
            config,
            decisions,
            ...first,
          };
          const raft = new RaftNode(options, {
            committed: (batches) => reported.committed.push(...batches),
            loaded: (snapshot) => reported.loaded.push(snapshot),
            elected: (epoch) => reported.elected.push(epoch),
            leaderChanged() {},
          });
          this.rafts[i] = raft;
          this.reported[i] = reported;
          if (id > 0) {
            listenForControllers(context, (request, reply) =>
              raft.handle(request as ControllerRequest<QuorumApi>, reply),
            );
          }
          raft.start();
          return { shutdown: () => raft.shutdown(() => context.exit()) };
        },
      });
      this.nodes.push(node);
    }
    this.world.observers.onAny((fact, _node, at) => {
      if (/^(Quorum|Metadata)/.test(fact.kind)) {
        this.facts.push({ ...(fact as QuorumObservation), at });
      }
    });
    if (setup.start !== false) for (const node of this.nodes) this.world.start(node);
  }

  run(seconds: number): void {
    this.world.runUntil(this.world.now + seconds * SECOND);
  }

  /** Runs until a voter is elected, and returns its index. */
  leader(limit = 30): number {
    const leads = (i: number) => {
      const { running, paused } = this.nodes[i] as SimNode;
      const raft = this.rafts[i] as RaftNode;
      const isTold = this.reported[i]?.elected.at(-1) === raft.epoch;
      return running && !paused && raft.role === "leader" && isTold;
    };
    const found = () => this.rafts.findIndex((_, i) => leads(i));
    this.world.runUntilCondition(() => found() >= 0, this.world.now + limit * SECOND);
    if (found() < 0) throw new Error(`no leader after ${limit} s`);
    return found();
  }

  /** Writes one record at a node; false if it does not lead. */
  write(at: number, name: string): boolean {
    const raft = this.rafts[at] as RaftNode;
    const record = { type: "FeatureLevel" as const, name, featureLevel: 1 };
    let written = false;
    this.inProcess(at, () => {
      written = raft.append(raft.epoch, [record]);
    });
    return written;
  }

  /** Sends an admin request about the voters. The result's `body` is set when the response arrives. */
  sendVoterRequest<A extends VoterApi>(at: number, api: A, body: ControllerRequestBody[A]) {
    const result: { body: ControllerResponseBody[A] | null } = { body: null };
    const request = { response: false, api, correlationId: 0, body };
    this.inProcess(at, () => {
      this.rafts[at]?.handleVoters(
        request as unknown as ControllerRequest<VoterApi>,
        (response) => {
          result.body = response as ControllerResponseBody[A];
        },
      );
    });
    return result;
  }

  inProcess(at: number, action: () => void): void {
    this.nodes[at]?.context?.enter(action);
  }

  /** The record names that a node's listener received, in order. */
  names(at: number): string[] {
    const records = this.reported[at]?.committed.flatMap((batch) => batch.records) ?? [];
    return records.flatMap((record) => (record.type === "FeatureLevel" ? [record.name] : []));
  }

  /** Blocks or unblocks traffic between a node and its peers in both directions. */
  cut(at: number, peers: readonly number[], cut = true): void {
    const { network } = this.world;
    for (const peer of peers) {
      for (const [from, to] of [
        [at, peer],
        [peer, at],
      ] as const) {
        if (cut) network.block(from, to);
        else network.unblock(from, to);
      }
    }
  }
}
