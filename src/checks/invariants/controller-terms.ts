/**
 * Who is controller in KRaft, and what it may tell: ControllersLeadTheQuorum, LoneControllerLeads and
 * ControllersAnswerCommitted.
 */
import type {
  BecameLeader,
  IsrCommitted,
  KafkaObservation,
} from "../../model/kafka/observations.ts";
import type { MetadataLoaded, QuorumRoleChanged } from "../../model/kafka/quorum/observations.ts";
import { controllerName } from "../../observe/state/roles.ts";
import type { CheckContext, Invariants } from "./invariant.ts";
import { ALWAYS, CONTROLLERS_SYNCED } from "./premises.ts";

type Of<K extends KafkaObservation["kind"]> = Extract<KafkaObservation, { kind: K }>;

export const CONTROLLER_TERMS: Invariants = {
  judges: {
    ControllersLeadTheQuorum: {
      description:
        "Whoever takes over as controller leads the quorum, and knows all metadata that are committed.",
      source: "[QCT-10], KAFKA-17333, KAFKA-15345",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    LoneControllerLeads: {
      description: "The only controller leads until it stops.",
      source: "[KRA-16], KAFKA-16144",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    ControllersAnswerCommitted: {
      description: "What the controller tells a broker to be done is committed.",
      source: "[QCT-2]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
  },
  watch: watchTerms,
};

function watchTerms(context: CheckContext): void {
  watchElected(context);
  watchLone(context);
  watchAnswers(context);
}

/** Only the leader of the quorum is the active controller [QCT-10]. */
function watchElected({ observers, kafka, check }: CheckContext): void {
  const { quorum } = kafka.view;
  const leads = check("ControllersLeadTheQuorum");
  observers.on<Of<"ControllerElected">>("ControllerElected", (o, _node, at) => {
    if (o.metadataEnd === undefined) return;
    leads.evaluated++;
    const { role, epoch } = quorum.voter(o.broker);
    const last = quorum.committed.at(-1);
    const who = `${controllerName(o.broker)} took over in quorum epoch ${o.controllerEpoch}`;
    if (role !== "leader" || epoch !== o.controllerEpoch) {
      leads.fail(at, `${who}, and is ${role} in epoch ${epoch}`);
    } else if (o.metadataEnd < quorum.endOffset && (last?.epoch ?? 0) <= epoch) {
      const end = quorum.endOffset;
      leads.fail(at, `${who} with metadata up to ${o.metadataEnd}; up to ${end} were committed`);
    }
  });
}

/** [KRA-16] It has nobody to hear. */
function watchLone({ observers, kafka, check }: CheckContext): void {
  const { quorum } = kafka.view;
  const lone = check("LoneControllerLeads");
  const stopping = new Set<number>();
  /** The node of the one that leads; -1: nobody does, or it has just started. */
  let leader = -1;
  observers.on("NodeStopping", (_o, node) => void stopping.add(node));
  observers.on<MetadataLoaded>("MetadataLoaded", (_o, node) => {
    stopping.delete(node);
    if (leader === node) leader = -1;
  });
  observers.on<QuorumRoleChanged>("QuorumRoleChanged", ({ controller, role, epoch }, node, at) => {
    if (quorum.voters.size > 1) return;
    const led = leader === node;
    leader = role === "leader" ? node : -1;
    if (!led) return;
    lone.evaluated++;
    if (stopping.has(node)) return;
    lone.fail(
      at,
      `${controllerName(controller)}, the only controller, gave up leading epoch ${epoch}`,
    );
  });
}

/** What a broker was told that the controller did is in committed metadata by then [QCT-2]. */
function watchAnswers({ observers, kafka, check }: CheckContext): void {
  const { quorum } = kafka.view;
  const answers = check("ControllersAnswerCommitted");
  /** Broker epochs that were committed. */
  const registered = new Set<number>();
  quorum.onCommitted(({ records }) => {
    for (const record of records) {
      if (record.type === "RegisterBroker") registered.add(record.brokerEpoch);
    }
  });
  observers.on<Of<"BrokerRegistered">>("BrokerRegistered", ({ broker, brokerEpoch }, _node, at) => {
    if (quorum.voters.size === 0) return;
    answers.evaluated++;
    if (registered.has(brokerEpoch)) return;
    const observed = `broker ${broker} was told of its epoch ${brokerEpoch}, which was not committed`;
    answers.fail(at, observed, { brokers: [broker] });
  });
  /** As which topic a broker leads a partition: one of the same name may have come since. */
  const led = new Map<string, string>();
  observers.on<BecameLeader>("BecameLeader", (o) => {
    if (quorum.voters.size > 0) led.set(`${o.broker} ${o.topic}-${o.partition}`, o.topicId);
  });
  observers.on<IsrCommitted>("IsrCommitted", (o, _node, at) => {
    if (quorum.voters.size === 0) return;
    const partition = kafka.partition(o.topic, o.partition);
    const { state, view } = partition;
    if (state === null || led.get(`${o.broker} ${partition.name}`) !== view.topicId) return;
    answers.evaluated++;
    if (state.version >= o.partitionEpoch) return;
    const observed =
      `broker ${o.broker} was told of partition epoch ${o.partitionEpoch} of ${partition.name}; ` +
      `committed was ${state.version}`;
    answers.fail(at, observed, { partition, brokers: [o.broker] });
  });
}
