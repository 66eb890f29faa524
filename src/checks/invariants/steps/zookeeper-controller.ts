/** Step rules for the ZooKeeper-based controller: what it sends to brokers and which leaders it elects. */
import type { ControlRequestQueued } from "../../../model/kafka/controller/steps.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import type { PartitionShadow, StateWrite } from "../shadow/partition-shadow.ts";
import { METADATA_KEPT, trackMetadata, wasCommitted } from "./partition-states.ts";
import { evaluate, haveSameMembers, list, stepRule } from "./step-rule.ts";

export const ZOOKEEPER_CONTROLLER_STEPS = {
  guarantees: {
    ControllerSendsCurrentState: stepRule(
      "A controller sends requests only in its own term, with committed state that is not older than its election, until each is answered, and resigns when deposed.",
      "[CTL-6], [CTL-10], [CTL-30], [CTL-32], KAFKA-849, KAFKA-4447",
      METADATA_KEPT,
    ),
    ControllerTracksLiveBrokers: {
      ...stepRule(
        "A controller notices every broker change that it reads, and neither elects nor admits a broker that it knows to be down or stopping.",
        "[CTL-41], [CTL-61], [CTL-96], [ISR-3], KAFKA-7235, KAFKA-14140",
        METADATA_KEPT,
      ),
      modelOnly: "that it notices every change, and brokers that are stopping",
    },
    DeadLeadersReplaced: stepRule(
      "After a broker change, a ZooKeeper-based controller leaves no partition offline that has a live ISR member.",
      "[CTL-62], [CTL-63]",
      METADATA_KEPT,
    ),
  },
  watch(context) {
    const isKnown = trackMetadata(
      context,
      "ControllerSendsCurrentState",
      "ControllerTracksLiveBrokers",
      "DeadLeadersReplaced",
    );
    const terms = trackTerms(context);
    watchRequests(context, terms, isKnown);
    watchTakeovers(context, terms, isKnown);
    watchLiveness(context, terms, isKnown);
    watchRealLiveness(context);
    watchElections(context, terms, isKnown);
  },
} satisfies Invariants;

/** What is known about a broker's term as controller. */
interface Term {
  readonly broker: number;
  readonly epoch: number;
  /** The newest write of each partition that the controller must know. */
  readonly newest: Map<PartitionShadow, StateWrite>;
  /** By partition: the brokers that were sent a LeaderAndIsr request. */
  readonly told: Map<PartitionShadow, Set<number>>;
  /** The live brokers of its last UpdateMetadata request, or null before the first. */
  live: readonly number[] | null;
  readonly stopping: Set<number>;
  /** The broker epoch that it last used for each broker. */
  readonly brokerEpochs: Map<number, number>;
  checksLiveness: boolean;
}

/** By node. */
type Terms = ReadonlyMap<number, Term>;

function trackTerms({ observers, kafka }: CheckContext): Terms {
  const terms = new Map<number, Term>();
  observers.on("ControllerElected", ({ broker, controllerEpoch }, node) => {
    // A controller's reads after its election reflect every write of its predecessors.
    const newest = new Map<PartitionShadow, StateWrite>();
    for (const partition of kafka.partitions) {
      const write = partition.writes.findLast(
        ({ byController, state }) => byController && state.controllerEpoch < controllerEpoch,
      );
      if (write !== undefined && partition.state !== null) newest.set(partition, write);
    }
    const unknown = { live: null, stopping: new Set<number>(), checksLiveness: false };
    terms.set(node, {
      broker,
      epoch: controllerEpoch,
      newest,
      told: new Map(),
      brokerEpochs: new Map(),
      ...unknown,
    });
  });
  for (const kind of ["ControllerResigned", "BrokerStarting"] as const) {
    observers.on(kind, (_, node) => void terms.delete(node));
  }
  observers.on("ControlledShutdownServed", (o, node) => {
    terms.get(node)?.stopping.add(o.stopping);
  });
  observers.on("TopicDeletionStarted", ({ topic }) => {
    for (const { newest } of terms.values()) {
      for (const partition of kafka.partitionsOf(topic)) newest.delete(partition);
    }
  });
  return terms;
}

function watchRequests(context: CheckContext, terms: Terms, isKnown: () => boolean): void {
  const rule = context.check("ControllerSendsCurrentState");
  context.observers.onStep("ControllerDeposed", (_step, node, at) => {
    const term = terms.get(node);
    const problem =
      term === undefined
        ? null
        : `broker ${term.broker} learned that its term as controller of epoch ${term.epoch} is over, but did not resign`;
    evaluate(rule, at, problem);
  });
  context.observers.onStep("ControlRequestQueued", (step, node, at) => {
    const { controllerId, controllerEpoch, brokerEpoch } = step.body;
    const term = terms.get(node);
    let problem: string | null = null;
    if (term?.epoch !== controllerEpoch)
      problem = `as controller of epoch ${controllerEpoch}, which it is not`;
    else if (brokerEpoch < 0) problem = "without a broker epoch";
    else if (step.api === "LeaderAndIsr") problem = rolesProblem(context, step, term, isKnown());
    else if (step.api === "UpdateMetadata") {
      term.live = step.body.liveBrokers.map(({ id }) => id);
      term.checksLiveness = step.checksLiveness;
    }
    const request = `broker ${controllerId} sent ${step.api} to broker ${step.to}`;
    evaluate(rule, at, problem === null ? null : `${request} ${problem}`);
  });
  context.observers.onStep("ControlRequestDequeued", (step, _node, at) => {
    if (rule.holds(step.hasResponse)) return;
    rule.fail(at, `the controller gave up on an unanswered ${step.api} request`);
  });
}

function rolesProblem(
  { kafka }: CheckContext,
  { body, to }: ControlRequestQueued & { api: "LeaderAndIsr" },
  term: Term,
  isKnown: boolean,
): string | null {
  let problem: string | null = null;
  for (const { topicName, topicId, partitionStates } of body.topicStates) {
    for (const { partitionIndex, leader, leaderEpoch, partitionEpoch, isr } of partitionStates) {
      const partition = kafka.partition(topicName, partitionIndex);
      term.told.set(partition, (term.told.get(partition) ?? new Set<number>()).add(to));
      if (!isKnown || partition.isFormer(topicId)) continue;
      const isCommitted = wasCommitted(
        partition,
        partitionEpoch,
        (state) =>
          state.leader === leader &&
          state.leaderEpoch === leaderEpoch &&
          haveSameMembers(state.isr, isr),
      );
      const newest = term.newest.get(partition)?.state.version ?? 0;
      if (isCommitted && partitionEpoch >= newest) continue;
      const flaw = isCommitted
        ? `older than partition epoch ${newest} from before its election`
        : "never committed";
      problem ??= `with a state of ${partition.name} (leader ${leader}, partition epoch ${partitionEpoch}, ISR ${list(isr)}) that was ${flaw}`;
    }
  }
  return problem;
}

/** A new controller sends every live replica its role, because its predecessor may not have [CTL-10]. */
function watchTakeovers(
  { observers, check }: CheckContext,
  terms: Terms,
  isKnown: () => boolean,
): void {
  const rule = check("ControllerSendsCurrentState");
  observers.on("ControllerTookOver", (_o, node, at) => {
    const term = terms.get(node);
    if (term?.live == null || !isKnown()) return;
    const { live, told, broker, epoch } = term;
    for (const partition of term.newest.keys()) {
      // A later controller may have changed the assignment before this one finished.
      if (partition.state === null || partition.state.controllerEpoch > epoch) continue;
      const missed = partition.assigned?.find(
        (id) => live.includes(id) && !told.get(partition)?.has(id),
      );
      const problem =
        missed === undefined
          ? null
          : `broker ${broker} became controller without sending LeaderAndIsr for ${partition.name} to broker ${missed}`;
      evaluate(rule, at, problem);
    }
  });
}

function watchLiveness(context: CheckContext, terms: Terms, isKnown: () => boolean): void {
  const { observers, kafka } = context;
  const rule = context.check("ControllerTracksLiveBrokers");
  observers.onStep("BrokerChangeHandled", ({ registered, cached }, _node, at) => {
    if (!isKnown()) return;
    const text = (brokers: typeof cached) =>
      brokers.map(({ id, epoch }) => `${id} (epoch ${epoch})`).join(", ");
    const [read, kept] = [text(registered), text(cached)];
    evaluate(
      rule,
      at,
      read === kept ? null : `the controller read brokers ${read} but continues with ${kept}`,
    );
  });
  observers.onStep("ControlRequestQueued", ({ api, body, to }, node) => {
    // A request with a newer broker epoch shows that the controller has seen the broker restart.
    const term = terms.get(node);
    if (api === "UpdateMetadata" && term !== undefined) noteBrokerEpoch(term, to, body.brokerEpoch);
  });
  kafka.onStateWritten((partition, write) => {
    const { state, previous, fenced, at } = write;
    if (!fenced || previous === null || !isKnown()) return;
    const term = [...terms.values()].find(({ epoch }) => epoch === state.controllerEpoch);
    if (term?.live == null) return;
    const { live, stopping, checksLiveness } = term;
    const absenceOf: AbsenceOf = (id) => {
      if (stopping.has(id)) return "stopping";
      return live.includes(id) ? null : "down";
    };
    evaluate(rule, at, choiceProblem(partition, write, checksLiveness, absenceOf));
  });
}

/** A real controller's requests lag behind what it knows, so a broker is down only if ZooKeeper agrees. */
function watchRealLiveness({ observers, kafka, check }: CheckContext): void {
  const rule = check("ControllerTracksLiveBrokers");
  const { view } = kafka;
  /** By controller epoch: the brokers that may be alive for all that this controller knows. */
  const alive = new Map<number, Set<number>>();
  observers.onStep("LiveBrokersAnnounced", ({ controllerEpoch, liveBrokers }) => {
    alive.set(controllerEpoch, new Set([...liveBrokers, ...view.liveBrokers.keys()]));
  });
  observers.on("BrokerRegistered", ({ broker }) => {
    for (const brokers of alive.values()) brokers.add(broker);
  });
  kafka.onStateWritten((partition, write) => {
    const brokers = alive.get(write.state.controllerEpoch);
    if (brokers === undefined || !write.fenced || !view.nodeMetadata.isComparable) return;
    const absenceOf: AbsenceOf = (id) => (brokers.has(id) ? null : "down");
    evaluate(rule, write.at, choiceProblem(partition, write, true, absenceOf));
  });
}

/** Returns null for a broker that the controller may choose. */
type AbsenceOf = (broker: number) => "down" | "stopping" | null;

function choiceProblem(
  { name }: PartitionShadow,
  { state, previous }: StateWrite,
  checksIsr: boolean,
  absenceOf: AbsenceOf,
): string | null {
  if (previous === null) return null;
  const added = checksIsr ? state.isr.filter((id) => !previous.isr.includes(id)) : [];
  const elected = state.leader >= 0 && state.leader !== previous.leader ? [state.leader] : [];
  const absent = [...elected, ...added].find((id) => absenceOf(id) !== null);
  if (absent === undefined) return null;
  const action = elected.includes(absent) ? "elected" : "admitted to the ISR";
  return `${name}: the controller ${action} broker ${absent}, which it knows to be ${absenceOf(absent)}`;
}

function watchElections(context: CheckContext, terms: Terms, isKnown: () => boolean): void {
  const rule = context.check("DeadLeadersReplaced");
  context.observers.onStep("BrokerChangeHandled", (step, node, at) => {
    const { offline, registered } = step;
    const term = terms.get(node);
    // An election is abandoned when the controller's session expires.
    if (term === undefined || !isKnown() || !step.hasSession) return;
    if (!context.kafka.view.liveBrokers.has(term.broker)) return;
    rule.evaluated++;
    for (const { topic, partition: index, candidates } of offline) {
      const partition = context.kafka.partition(topic, index);
      const { state, assigned } = partition;
      // A deposed controller gives up on a partition that its successor has written.
      if (state === null || state.controllerEpoch > term.epoch) continue;
      // A partition also counts as offline while its leader is shutting down, and still leads.
      if (registered.some(({ id }) => id === state.leader)) continue;
      // A leader that writes the ISR itself may add a member after the controller has tried to elect one.
      const before =
        partition.writes.findLast((write) => write.at < step.startedAt)?.state.isr ?? [];
      const able = candidates.find(
        (id) => before.includes(id) && state.isr.includes(id) && assigned?.includes(id),
      );
      if (able === undefined) continue;
      const observed = `the controller left ${partition.name} offline, although broker ${able} is alive and in its ISR`;
      rule.fail(at, observed, { partition });
    }
  });
}

function noteBrokerEpoch({ brokerEpochs, stopping }: Term, broker: number, epoch: number): void {
  if (brokerEpochs.get(broker) !== epoch) stopping.delete(broker);
  brokerEpochs.set(broker, epoch);
}
