/**
 * OneOwnerPerPartition, FencedByReplacement and OneCoordinatorPerEpoch: partition ownership and
 * coordination in consumer groups [I-13].
 */
import type {
  GenerationBegan,
  MemberRemoved,
} from "../../../model/kafka/coordinator/observations.ts";
import type { GroupRequestServed } from "../../../model/kafka/coordinator/steps.ts";
import { type Micros, SECOND } from "../../../sim/index.ts";
import type { Excuse } from "../../excuse.ts";
import { failure } from "../../problem.ts";
import { OFFSETS_TOPIC } from "../internal-topics.ts";
import type { CheckContext, Invariants } from "../invariant.ts";
import { ALWAYS } from "../premises.ts";
import { watchConsumerGroupOwners } from "./consumer-groups.ts";

export const GROUP_OWNERS = {
  guarantees: {
    OneOwnerPerPartition: {
      description:
        "In each generation a partition has one owner, which starts only after the previous owner released it.",
      source: "C-48, KAFKA-14639",
      promisedWhen: "always; an expelled member may keep reading for a while",
      clauses: ["C-48"],
    },
  },
  watch(context) {
    watchGroupOwners(context);
    watchConsumerGroupOwners(context);
  },
} satisfies Invariants;

/** The `excusedAs` of a finding about a partition that a client still holds in a new generation. */
export function heldIn(generation: number, client: string): Excuse {
  return { kind: "still-held", client, generation };
}

function watchGroupOwners({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("OneOwnerPerPartition");
  /** The clients that joined the last generation. Static members stay without rejoining [GRP-37]. */
  const joined = new Map<string, { generation: number; clients: ReadonlySet<string> }>();

  observers.on("GenerationBegan", ({ group, generation, ...o }) => {
    // The members of a consumer group (KIP-848) do not join a generation together.
    const members = o.groupProtocol === undefined ? o.members : [];
    const dynamic = members.filter(({ groupInstanceId }) => groupInstanceId === null);
    joined.set(group, { generation, clients: new Set(dynamic.map(({ clientId }) => clientId)) });
  });

  observers.on("GroupAssigned", ({ group, generation, members, broker }, _node, at) => {
    check.evaluated++;
    const owners = new Map<string, string>();
    for (const { clientId, partitions } of members) {
      for (const { topic, partition } of partitions ?? []) {
        const name = `${topic}-${partition}`;
        const other = owners.get(name);
        owners.set(name, clientId);
        if (other === undefined) continue;
        const observed = `${group}: generation ${generation} assigns ${name} to both ${other} and ${clientId}`;
        check.fail(at, observed, {
          partition: kafka.partition(topic, partition),
          brokers: [broker],
        });
      }
    }
  });

  observers.on("AssignmentChanged", (o, _node, at) => {
    const { consumer, group, generation, change, partitions } = o;
    if (change !== "assigned") return;
    const { living } = kafka.view.groups.members;
    for (const { topic, partition } of partitions) {
      const name = `${topic}-${partition}`;
      check.evaluated++;
      for (const { consumer: other, group: its, held } of living) {
        const since = held.get(name)?.generation;
        if (other === consumer || its !== group || since === undefined) continue;
        const last = joined.get(group);
        // An expelled member keeps reading until it finds out [C-48].
        const present = last?.generation === generation && last.clients.has(other);
        if (!present || since > generation) continue;
        const observed =
          `${group}: ${consumer} started reading ${name} in generation ${generation}, ` +
          `but member ${other} had not released it`;
        const excusedAs = heldIn(generation, other);
        check.fail(at, observed, { partition: kafka.partition(topic, partition), excusedAs });
      }
    }
  });
}

export const FENCED_INSTANCES = {
  guarantees: {
    FencedByReplacement: {
      description: "A static member is fenced only after another instance has replaced it.",
      source: "KIP-345, [GRP-33]",
      promisedWhen: "the log of __consumer_offsets keeps what was committed",
      clauses: ["C-51", "C-52"],
    },
  },
  watch: watchFencedInstances,
} satisfies Invariants;

function watchFencedInstances({ observers, kafka, check: checkOf }: CheckContext): void {
  const check = checkOf("FencedByReplacement");
  /** Ids of members that were replaced. */
  const replaced = new Set<string>();
  /** Each group's partition of `__consumer_offsets`. */
  const homes = new Map<string, number>();
  observers.on("GenerationBegan", ({ group, home }) => homes.set(group, home));
  observers.on("MemberRemoved", ({ member, reason }) => {
    if (reason === "replaced") replaced.add(member.memberId);
  });
  observers.onStep("StaticMemberStep", ({ group, home, memberId, change }) => {
    homes.set(group, home);
    if (change.step === "replaced") replaced.add(memberId);
  });
  observers.on("InstanceFenced", (o, _node, at) => {
    if (check.holds(o.memberId === "" || replaced.has(o.memberId))) return;
    const observed =
      `${o.consumer} got FENCED_INSTANCE_ID from the coordinator of ${o.group}, but no other member has ` +
      `joined as ${o.groupInstanceId}`;
    const partition = kafka.partition(OFFSETS_TOPIC, homes.get(o.group) ?? 0);
    check.fail(at, observed, { partition });
  });
}

/** Unloading a partition waits for other work on the same thread [GRP-61, GRP-63]. */
const PATIENCE: Micros = 3 * SECOND;

type Acting = GenerationBegan | MemberRemoved;

export const COORDINATORS = {
  guarantees: {
    OneCoordinatorPerEpoch: {
      description:
        "A partition of __consumer_offsets has one coordinator per leader epoch, and former coordinators stop.",
      source: "[GRP-61], KAFKA-9235",
      promisedWhen: ALWAYS,
      clauses: ["C-51"],
      modelOnly: "that only one broker loads a partition in each leader epoch",
    },
  },
  watch: watchCoordinators,
} satisfies Invariants;

function watchCoordinators(context: CheckContext): void {
  const { observers, kafka } = context;
  const check = context.check("OneCoordinatorPerEpoch");
  /** The broker that loaded each offsets partition, by partition and leader epoch. */
  const loaded = new Map<string, number>();
  /** When each broker became a follower of an offsets partition, by partition and broker. */
  const following = new Map<string, { readonly node: number; since: Micros }>();

  observers.on("CoordinatorLoaded", (o, _node, at) => {
    check.evaluated++;
    const partition = kafka.partition(OFFSETS_TOPIC, o.partition);
    const epoch = `${o.partition}/${o.leaderEpoch}`;
    const other = loaded.get(epoch);
    loaded.set(epoch, o.broker);
    if (other === undefined || other === o.broker) return;
    const observed = `b${o.broker} coordinates ${partition.name} in epoch ${o.leaderEpoch}, as b${other} did`;
    check.fail(at, observed, { partition, brokers: [o.broker, other] });
  });
  observers.on("BecameFollower", ({ topic, partition, broker }, node, at) => {
    if (topic !== OFFSETS_TOPIC) return;
    const place = `${partition}/${broker}`;
    if (!following.has(place)) following.set(place, { node, since: at });
  });
  // A paused broker had no chance to unload.
  observers.on("NodeResumed", (_, node, at) => {
    for (const place of following.values()) if (place.node === node) place.since = at;
  });
  observers.on("CoordinatorLoaded", ({ partition, broker }) =>
    following.delete(`${partition}/${broker}`),
  );
  const checkStopped = (o: Acting | GroupRequestServed, resignedFor: Micros, at: Micros) => {
    if (check.holds(resignedFor < PATIENCE)) return;
    const partition = kafka.partition(OFFSETS_TOPIC, o.home);
    const action = "api" in o ? `accepts ${o.api} for` : "changes the members of";
    const observed = `b${o.broker} ${action} ${o.group} long after it stopped leading ${partition.name}`;
    const subject = { partition, brokers: [o.broker] };
    check.fail(at, failure("api" in o ? o.api : "changes-members", observed), subject);
  };
  const acts = (o: Acting, _node: number, at: Micros) =>
    checkStopped(o, at - (following.get(`${o.home}/${o.broker}`)?.since ?? at), at);
  observers.onStep("GroupRequestServed", (step, _node, at) =>
    checkStopped(step, step.resignedFor, at),
  );
  observers.on("GenerationBegan", acts);
  observers.on("MemberRemoved", acts);
}
