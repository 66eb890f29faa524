/** Witnesses for allowed KRaft behavior involving controllers and their view of brokers. */
import { controllerName } from "../../observe/state/roles.ts";
import { MILLISECOND, SECOND } from "../../sim/index.ts";
import type { Trial } from "../../trial/trial.ts";
import { acknowledged, firstSeen, seconds, type Witness } from "./witness.ts";

/** Returns the live voters that believe they are the leader, with their epochs. */
function leadersOf({ view, cluster }: Trial): Map<number, number> {
  const leaders = new Map<number, number>();
  for (const { id, role, epoch } of view.quorum.voters.values()) {
    const runs = cluster.controllers.some((one) => one.name === controllerName(id) && one.running);
    if (role === "leader" && runs) leaders.set(id, epoch);
  }
  return leaders;
}

function twoActive(): Witness {
  return firstSeen((fact, at, trial) => {
    if (fact.kind !== "QuorumRoleChanged" || fact.role !== "leader") return null;
    const other = [...leadersOf(trial)].find(([id]) => id !== fact.controller);
    if (other === undefined) return null;
    const [id, epoch] = other;
    return `${controllerName(fact.controller)} was elected in epoch ${fact.epoch} at ${seconds(at)}, while ${controllerName(id)} still acted as the leader of epoch ${epoch}`;
  });
}

/** A deposed leader's uncommitted records are truncated when it follows the next leader. */
function decisionsVanished(): Witness {
  return (trial) => {
    const written = new Map<number, { readonly offset: number; readonly brokers: number[] }[]>();
    return firstSeen((fact, at) => {
      if (fact.kind === "MetadataAppended") {
        const list = written.get(fact.controller) ?? [];
        written.set(fact.controller, list);
        for (const { baseOffset: offset, records } of fact.batches) {
          const brokers = records.flatMap((record) =>
            record.type === "BrokerRegistrationChange" && record.fenced === true
              ? [record.brokerId]
              : [],
          );
          list.push({ offset, brokers });
        }
      }
      if (fact.kind !== "MetadataTruncated" || fact.to >= fact.from) return null;
      const list = written.get(fact.controller) ?? [];
      const gone = list.filter(({ offset }) => offset >= fact.to).flatMap(({ brokers }) => brokers);
      written.set(
        fact.controller,
        list.filter(({ offset }) => offset < fact.to),
      );
      if (gone.length === 0) return null;
      const names = [...new Set(gone)].map((id) => `b${id}`).join(", ");
      return `${controllerName(fact.controller)} fenced ${names} while it was isolated; at ${seconds(at)} that was truncated from its log before any other node saw it`;
    })(trial);
  };
}

/** Controllers are deposed although none ever went down. */
function needlessElections(): Witness {
  return (trial) => {
    const lost: string[] = [];
    let leader = -1;
    trial.world.observers.on("QuorumRoleChanged", (o, _node, at) => {
      if (o.role === "leader") leader = o.controller;
      else if (o.controller === leader) {
        lost.push(`${controllerName(leader)} at ${seconds(at)}`);
        leader = -1;
      }
    });
    return () =>
      lost.length === 0 ? null : `no controller failed, but these were deposed: ${lost.join(", ")}`;
  };
}

/** The plan's first fault kills the active controller. */
function withoutController(): Witness {
  return (trial) => {
    const patience = trial.cluster.config["controller.quorum.fetch.timeout.ms"] * MILLISECOND;
    const elected: { readonly at: number; readonly controller: number }[] = [];
    trial.world.observers.on("QuorumRoleChanged", (o, _node, at) => {
      if (o.role === "leader") elected.push({ at, controller: o.controller });
    });
    return ({ plan }) => {
      const died = plan.faults[0]?.at ?? 0;
      const next = elected.find(({ at }) => at > died);
      if (next === undefined || next.at - died < patience) return null;
      return `the active controller died at ${seconds(died)}, and ${controllerName(next.controller)} was elected ${seconds(next.at - died)} later`;
    };
  };
}

/** The leader stays, but commits nothing for much longer than the interval between no-op records. */
function metadataStoodStill(): Witness {
  return (trial) => {
    let last = { at: 0, epoch: -1 };
    return firstSeen((fact, at) => {
      if (fact.kind !== "MetadataCommitted") return null;
      const before = last;
      last = { at, epoch: fact.epoch };
      if (before.epoch !== fact.epoch || at - before.at < 3 * SECOND) return null;
      return `${controllerName(fact.controller)} remained leader but committed nothing from ${seconds(before.at)} to ${seconds(at)}`;
    })(trial);
  };
}

function committedWithoutBrokers(): Witness {
  return firstSeen((fact, at, { cluster }) => {
    if (fact.kind !== "MetadataCommitted" || cluster.brokers.some(({ running }) => running))
      return null;
    return at < SECOND
      ? null
      : `metadata was committed at ${seconds(at)}, while no broker was running`;
  });
}

const hasQuorum = ({ controllers }: Trial["cluster"]): boolean =>
  2 * controllers.filter(({ running }) => running).length > controllers.length;

function acknowledgedWithoutQuorum(): Witness {
  return firstSeen((fact, at, { cluster }) => {
    if (!acknowledged(fact) || hasQuorum(cluster)) return null;
    return `a write was acknowledged at ${seconds(at)}, while most controllers were down`;
  });
}

/** A partition leader that dies while there is no quorum is not replaced until the quorum returns. */
function electionWaitedForQuorum(): Witness {
  return (trial) => {
    let died = -1;
    return firstSeen((fact, at, { cluster, view }) => {
      const leader = view.partition("orders", 0).state?.leader ?? -1;
      const runs = cluster.brokers.some(({ name, running }) => name === `b${leader}` && running);
      if (died < 0 && leader >= 0 && !runs && !hasQuorum(cluster)) died = at;
      if (fact.kind !== "PartitionLeaderElected" || died < 0) return null;
      return `the leader of orders-0 was down by ${seconds(died)}, and the next was elected at ${seconds(at)}, once there was a quorum again`;
    })(trial);
  };
}

// --- brokers ------------------------------------------------------------------------------------------

/** Tracks which brokers are fenced in the committed metadata. */
function watchFenced(trial: Trial): ReadonlyMap<number, number> {
  const fenced = new Map<number, number>();
  const { observers } = trial.world;
  observers.on("BrokerFenced", ({ broker }, _node, at) => {
    fenced.set(broker, at);
  });
  observers.on("BrokerUnfenced", ({ broker }) => {
    fenced.delete(broker);
  });
  return fenced;
}

function servedWhileFenced(): Witness {
  return (trial) => {
    const fenced = watchFenced(trial);
    return firstSeen((fact, at) => {
      if (fact.kind !== "FetchServed" && fact.kind !== "ProduceAnswered") return null;
      const since = fenced.get(fact.broker);
      if (since === undefined || (fact.kind === "ProduceAnswered" && fact.errorCode !== 0))
        return null;
      const what = fact.kind === "FetchServed" ? "served a consumer" : "acknowledged a record";
      return `broker ${fact.broker} was fenced at ${seconds(since)}, but ${what} of ${fact.topic}-${fact.partition} at ${seconds(at)}`;
    })(trial);
  };
}

/** The plan's first fault kills a broker, and another kills the active controller at the same time. */
function fencedLate(): Witness {
  return (trial) => {
    const session = trial.cluster.config["broker.session.timeout.ms"] * MILLISECOND;
    const fenced: { readonly at: number; readonly broker: number }[] = [];
    trial.world.observers.on("BrokerFenced", ({ broker }, _node, at) => {
      fenced.push({ at, broker });
    });
    return ({ plan }) => {
      const died = plan.faults[0]?.at ?? 0;
      const first = fenced.find(({ at }) => at > died);
      if (first === undefined || first.at - died <= session) return null;
      return `broker ${first.broker} died at ${seconds(died)} and was fenced ${((first.at - died) / session).toFixed(1)} session timeouts later`;
    };
  };
}

/** One broker learns of a change several seconds after another. */
function metadataOfLongAgo(): Witness {
  return (trial) => {
    const fenced = watchFenced(trial);
    /** The metadata offsets that each broker applied, and when. */
    const applied: { readonly broker: number; readonly offset: number; readonly at: number }[] = [];
    return firstSeen((fact, at, { cluster }) => {
      if (fact.kind !== "MetadataApplied") return null;
      const { broker, offset } = fact;
      const own = applied.findLast((one) => one.broker === broker);
      applied.push({ broker, offset, at });
      const ahead = applied.find((one) => own !== undefined && one.offset > own.offset);
      if (ahead === undefined || at - ahead.at < 3 * SECOND || fenced.has(broker)) return null;
      const sessions = (at - ahead.at) / MILLISECOND / cluster.config["broker.session.timeout.ms"];
      return `broker ${ahead.broker} learned of a change at ${seconds(ahead.at)}, and broker ${broker} at ${seconds(at)}, ${sessions.toFixed(1)} session timeouts later, without being fenced`;
    })(trial);
  };
}

/** A new incarnation of a broker registers although the previous one was never fenced. */
function backUnnoticed(): Witness {
  return (trial) => {
    const known = new Map<number, string>();
    const fenced = new Set<number>();
    let found: string | null = null;
    trial.view.quorum.onCommitted(({ records }, at) => {
      for (const record of records) {
        if (record.type === "BrokerRegistrationChange" && record.fenced !== undefined) {
          if (record.fenced) fenced.add(record.brokerId);
          else fenced.delete(record.brokerId);
        }
        if (record.type !== "RegisterBroker") continue;
        const { brokerId, incarnationId } = record;
        const former = known.get(brokerId);
        known.set(brokerId, incarnationId);
        if (former !== undefined && former !== incarnationId && !fenced.has(brokerId)) {
          found ??= `broker ${brokerId} re-registered at ${seconds(at)} without having been fenced`;
        }
        fenced.add(brokerId);
      }
    });
    return () => found;
  };
}

export const QUORUM_WITNESSES = {
  "two active controllers": twoActive(),
  "decisions of a cut-off controller vanished": decisionsVanished(),
  "controllers were deposed without failing": needlessElections(),
  "no controller for a while": withoutController(),
  "metadata stood still under a living controller": metadataStoodStill(),
  "metadata committed without brokers": committedWithoutBrokers(),
  "acknowledged without a quorum": acknowledgedWithoutQuorum(),
  "an election waited for the quorum": electionWaitedForQuorum(),
  "a fenced broker served clients": servedWhileFenced(),
  "a dead broker was fenced late": fencedLate(),
  "a broker went by old metadata": metadataOfLongAgo(),
  "a broker came back without having been fenced": backUnnoticed(),
} as const satisfies { readonly [name: string]: Witness };
