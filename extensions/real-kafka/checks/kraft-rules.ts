/** Runs BackgroundWorkDone and ChangesHaveCauses on the processes of a real KRaft cluster. */

import {
  BACKGROUND_WORK_DONE,
  backendCheck,
  CHANGES_HAVE_CAUSES,
} from "../../../src/checks/catalogue.ts";
import type { Finding } from "../../../src/checks/finding.ts";
import type { Check } from "../../../src/checks/invariants/invariant.ts";
import type { KafkaShadow } from "../../../src/checks/invariants/shadow/kafka-shadow.ts";
import { effectsOf } from "../../../src/faults/plan.ts";
import type { BrokerConfig } from "../../../src/model/kafka/config.ts";
import { brokerName } from "../../../src/observe/state/roles.ts";
import { MILLISECOND, type Micros, type SimNode, type World } from "../../../src/sim/index.ts";
import type { OutboundListener, Peer } from "../network/broker-traffic.ts";
import type { DiskDamage } from "../nodes/disk-damage.ts";
import { isHeldUp } from "../watchers/held-up.ts";
import { TopicConfigs } from "../watchers/topic-configs.ts";
import { WorkingTime } from "../watchers/working-time.ts";
import { Chores } from "./chores.ts";
import { ControllerRules } from "./controller-rules.ts";
import { ElectionCauses } from "./election-causes.ts";
import { LoaderRules } from "./loader-rules.ts";
import { LogUpkeep } from "./log-upkeep.ts";
import type { NodeParts, NodeRules, Rule } from "./node-rules.ts";
import { PartitionCauses } from "./partition-causes.ts";
import { ShrinkCauses } from "./shrink-causes.ts";
import { CONTROLLER_DUTIES } from "./unobservable.ts";

const REVIEW_EVERY = 200 * MILLISECOND;

interface Parts {
  readonly world: World;
  readonly shadow: KafkaShadow;
  readonly report: (finding: Finding) => void;
}

export class KRaftRules {
  readonly #parts: Parts;
  readonly #damage: DiskDamage;
  readonly #done: Check;
  readonly #caused: Check;
  readonly #topics: TopicConfigs;
  /** The nodes whose current processes are shutting down. */
  readonly #stopping = new Set<number>();
  /** The names of the nodes whose timers are unreliable, because of a clock fault or a slow CPU. */
  readonly #untimely = new Set<string>();
  #lastDeletion = -1;

  constructor(parts: Parts, damage: DiskDamage) {
    const { world, shadow, report } = parts;
    const { observers } = world;
    this.#parts = parts;
    this.#damage = damage;
    this.#done = backendCheck(BACKGROUND_WORK_DONE, report);
    this.#caused = backendCheck(CHANGES_HAVE_CAUSES, report);
    this.#topics = new TopicConfigs(shadow.view.quorum);
    observers.on("NodeStopping", (_, node) => void this.#stopping.add(node));
    observers.on("FaultStarted", ({ fault, targets }) => {
      const { node, clock } = effectsOf(fault);
      if (node?.eventCost || clock) for (const name of targets) this.#untimely.add(name);
    });
    shadow.view.quorum.onCommitted(({ baseOffset, records }) => {
      const last = records.findLastIndex(({ type }) => type === "RemoveTopic");
      if (last >= 0) this.#lastDeletion = baseOffset + last;
    });
    this.#watchPartitions();
  }

  get coverage(): [string, string | null][] {
    return [this.#done, this.#caused].map(({ name, evaluated }) => [
      name,
      evaluated > 0 ? null : "no KRaft node had an occasion for it",
    ]);
  }

  /** Failure files and users' tests know these duties of real Kafka as BackgroundWorkDone. */
  invariantFailed({ check, at, observed }: Finding): void {
    if (CONTROLLER_DUTIES.includes(check)) this.#done.fail(at, observed);
  }

  #watchPartitions(): void {
    const { world, shadow } = this.#parts;
    const { observers } = world;
    const causes = new PartitionCauses();
    observers.on("LogDirectoryFailed", ({ broker }) => void causes.impaired.add(broker));
    observers.on("FaultStarted", ({ fault, targets }) => {
      if (effectsOf(fault).disk?.loses !== "everything") return;
      for (const id of shadow.nodes.keys())
        if (targets.includes(brokerName(id))) causes.impaired.add(id);
    });
    observers.on("IsrProposed", ({ topic, partition, partitionEpoch, proposed }) => {
      causes.proposed(`${topic}-${partition}`, partitionEpoch, proposed);
    });
    observers.on("MetadataCommitted", ({ batches }, node) => {
      const problems = causes.committed(batches.flatMap(({ records }) => records));
      problems.forEach(this.#rule(this.#caused, world.node(node)));
    });
  }

  #rule(check: Check, node: SimNode): Rule {
    return (problem) => {
      if (this.#damage.affects(node)) return;
      check.evaluated++;
      if (problem !== null) check.fail(this.#parts.world.now, `${node.name} ${problem}`);
    };
  }

  /** Returns the rules for a new process. */
  started(
    id: number,
    node: SimNode,
    config: BrokerConfig,
    directories: readonly string[],
  ): NodeRules[] {
    const { world: clock, shadow } = this.#parts;
    this.#stopping.delete(node.id);
    const isTimely = (): boolean => !this.#stopping.has(node.id) && !this.#untimely.has(node.name);
    const [done, always] = [this.#rule(this.#done, node), this.#rule(this.#caused, node)];
    const caused: Rule = (problem) => (isTimely() ? always(problem) : undefined);
    const observe: NodeParts["observe"] = (step) => {
      if (node.group === "controller" && isTimely() && !this.#damage.affects(node))
        clock.observeStep(step, node.id);
    };
    observe({ kind: "ControllerWorked", workingTime: 0 });
    const parts = { id, node, config, shadow, clock, done, caused, observe };
    const rules: NodeRules[] = [
      new LoaderRules({ config, shadow, caused: always, lastDeletion: () => this.#lastDeletion }),
      ...(node.group === "controller"
        ? [new ElectionCauses(parts), new ControllerRules(parts)]
        : [
            new LogUpkeep({ ...parts, directories, topics: this.#topics }),
            new ShrinkCauses(parts),
          ]),
    ];
    const [time, chores] = [new WorkingTime(), new Chores()];
    let reviewedAt: Micros = 0;
    // A fetcher holds its lock while it waits for ListOffsets, which blocks role changes. After a lost
    // request, the end of that wait is not visible, so the process has no more deadlines.
    const listing = new Set<Peer>();
    const heard: OutboundListener = ({ type }, peer) => {
      if (type === "ListOffsets.request") listing.add(peer);
      else listing.delete(peer);
    };
    const turnEnded = (): void => {
      const isBlocked = isHeldUp(node);
      time.turnEnded(clock.now, isBlocked || listing.size > 0);
      if (isBlocked || time.elapsed - reviewedAt < REVIEW_EVERY || !isTimely()) return;
      reviewedAt = time.elapsed;
      observe({ kind: "ControllerWorked", workingTime: reviewedAt });
      const due = rules.flatMap((one) => [...(one.chores?.(reviewedAt) ?? [])]);
      done(chores.review(due, reviewedAt)[0] ?? null);
    };
    return [...rules, { heard, turnEnded }];
  }
}
