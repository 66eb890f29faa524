/**
 * The metadata log of KRaft's controllers: QuorumEpochsRise, OnlyVotersStand, ControllersFlushFirst,
 * MetadataOnMajority, CommittedMetadataStay and QuorumLeadersAreHeard.
 */
import type {
  MetadataAppended,
  MetadataCommitted,
  MetadataFlushed,
  MetadataLoaded,
  MetadataSnapshotFetched,
  MetadataTruncated,
  QuorumRoleChanged,
} from "../../model/kafka/quorum/observations.ts";
import type { QuorumView } from "../../observe/state/quorum-view.ts";
import { controllerName } from "../../observe/state/roles.ts";
import { type Micros, SECOND, formatTime as time } from "../../sim/index.ts";
import type { CheckContext, Invariants } from "./invariant.ts";
import { ALWAYS, CONTROLLERS_SYNCED } from "./premises.ts";

export const QUORUM_LOG: Invariants = {
  judges: {
    QuorumEpochsRise: {
      description: "No controller goes back to an older epoch of the quorum.",
      source: "[KRA-2], [KRA-9]",
      promisedWhen: CONTROLLERS_SYNCED,
      clauses: ["K-1"],
    },
    OnlyVotersStand: {
      description: "Only controllers that have a vote stand for election.",
      source: "[KRA-9], KAFKA-17067",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    MetadataOnMajority: {
      description:
        "Metadata are committed when a majority of the controllers has them on disk, and the newest are of the present epoch.",
      source: "[KRA-3], [KRA-19], KAFKA-10533, KAFKA-12619",
      promisedWhen: "there are several controllers",
      clauses: ["K-1"],
    },
    CommittedMetadataStay: {
      description:
        "No controller removes metadata that it knows to be committed: it ends itself instead.",
      source: "[KRA-21], KAFKA-12460",
      promisedWhen: "the process was not restarted since it knew them",
      clauses: ["K-1"],
    },
    ControllersFlushFirst: {
      description:
        "A controller has the metadata that it fetched on its disk before it asks for more.",
      source: "[KRA-3], KAFKA-10533, KAFKA-17332",
      promisedWhen: ALWAYS,
      clauses: [],
    },
    QuorumLeadersAreHeard: {
      description: "A quorum leader that no majority follows gives up.",
      source: "[KRA-16], KAFKA-15489",
      promisedWhen: "its clock is not set back",
      clauses: ["K-10"],
    },
  },
  watch: watchQuorumLog,
};

function watchQuorumLog(context: CheckContext): void {
  const { quorum } = context.kafka.view;
  watchEpochs(context, quorum);
  const voters = votersOf(context, quorum);
  watchCopies(context, quorum, voters);
  watchContact(context, quorum, voters);
}

/** By leader: who counts, from when it has written it [KRA-28]. */
type Voters = ReadonlyMap<number, readonly number[]>;

function votersOf({ observers }: CheckContext, quorum: QuorumView): Voters {
  const voters = new Map<number, readonly number[]>();
  observers.on<MetadataAppended>("MetadataAppended", ({ controller, batches }) => {
    if (quorum.voter(controller).role !== "leader") return;
    for (const { records } of batches) {
      for (const record of records) {
        if (record.type === "LeaderChange") voters.set(controller, record.voters);
        else if (record.type === "Voters") {
          voters.set(
            controller,
            record.voters.map(({ voterId }) => voterId),
          );
        }
      }
    }
  });
  return voters;
}

function watchEpochs({ observers, check }: CheckContext, quorum: QuorumView): void {
  const rise = check("QuorumEpochsRise");
  const stand = check("OnlyVotersStand");
  const epochs = new Map<number, number>();
  observers.on<MetadataLoaded>("MetadataLoaded", ({ controller }) => {
    // Who lost its disk, or a part of it, is not who it was [K-6].
    if (quorum.voter(controller).lost.length > 0) epochs.delete(controller);
  });
  observers.on<QuorumRoleChanged>("QuorumRoleChanged", (o, _node, at) => {
    const { controller, epoch } = o;
    const isStanding = o.role === "prospective" || o.role === "candidate";
    if (isStanding) {
      stand.evaluated++;
      const name = controllerName(controller);
      if (o.isObserver) stand.fail(at, `${name} has no vote, and is ${o.role} in epoch ${epoch}`);
    }
    rise.evaluated++;
    const before = epochs.get(controller) ?? 0;
    epochs.set(controller, epoch);
    if (epoch >= before) return;
    rise.fail(at, `${controllerName(controller)} went from quorum epoch ${before} to ${epoch}`);
  });
}

/** By what voters have said of their disks, whatever a leader counts [KRA-3, KRA-19, KRA-21]. */
function watchCopies({ observers, check }: CheckContext, quorum: QuorumView, voters: Voters): void {
  const onMajority = check("MetadataOnMajority");
  const stay = check("CommittedMetadataStay");
  const first = check("ControllersFlushFirst");
  /** By voter: up to where its log is on its disk. */
  const flushed = new Map<number, number>();

  const grows = ({ controller, logEndOffset }: MetadataFlushed | MetadataLoaded) => {
    flushed.set(controller, Math.max(logEndOffset, flushed.get(controller) ?? 0));
  };
  observers.on<MetadataFlushed>("MetadataFlushed", grows);
  observers.on<MetadataLoaded>("MetadataLoaded", grows);
  observers.on<MetadataSnapshotFetched>("MetadataSnapshotFetched", ({ controller, endOffset }) => {
    flushed.set(controller, endOffset);
  });
  observers.on<MetadataTruncated>("MetadataTruncated", (o, _node, at) => {
    const { controller, name, to, known } = o;
    if (controller >= 0) flushed.set(controller, Math.min(to, flushed.get(controller) ?? 0));
    stay.evaluated++;
    if (to >= known) return;
    const observed = `${name} cut its metadata to ${to}, and knew that they are committed up to ${known}`;
    stay.fail(at, observed);
  });
  observers.on<MetadataAppended>("MetadataAppended", ({ controller, batches }, _node, at) => {
    if (quorum.voter(controller).role === "leader") return;
    judgeFlushed(controller, batches[0]?.baseOffset ?? 0, at);
  });
  observers.on<MetadataCommitted>("MetadataCommitted", (o, _node, at) => {
    const { controller, epoch, highWatermark, batches } = o;
    const all = voters.get(controller) ?? [];
    // What a single voter commits is flushed right afterwards (known weakness) [KRA-3].
    if (all.length < 2) return;
    onMajority.evaluated++;
    const who = `${controllerName(controller)} takes metadata up to ${highWatermark} for committed`;
    const having = all.filter((id) => (flushed.get(id) ?? 0) >= highWatermark);
    if (2 * having.length <= all.length) {
      const names = having.length === 0 ? "nobody" : having.map(controllerName).join(" and ");
      onMajority.fail(at, `${who}; of ${all.length} voters ${names} has them on disk`);
    } else if (batches.at(-1)?.epoch !== epoch) {
      onMajority.fail(at, `${who} in epoch ${epoch}, of which they have nothing yet`);
    }
  });

  /** It has asked for what comes behind `end`: by that its leader takes the rest for copied. */
  function judgeFlushed(controller: number, end: number, at: Micros): void {
    first.evaluated++;
    const own = flushed.get(controller) ?? 0;
    if (own >= end) return;
    const name = controllerName(controller);
    first.fail(at, `${name} asked for metadata from ${end} on, and had them on disk up to ${own}`);
  }
}

/** Between two of its writes a leader may stand still: so much of it counts as part of its term. */
const LONGEST_GAP = SECOND;

/** A leader goes on writing, and commits nothing of it: nobody follows [KRA-16]. */
function watchContact(
  { observers, facts, check }: CheckContext,
  quorum: QuorumView,
  voters: Voters,
): void {
  const heard = check("QuorumLeadersAreHeard");
  // Somebody may have been heard just before the end of the contact, without anything to commit.
  const patience = 2 * facts.patience.contact + 2 * SECOND;
  /** By leader: when it wrote last, and for how long it has written since its last commit. */
  const terms = new Map<number, { wroteAt: Micros; alone: Micros }>();

  const begins = ({ controller }: QuorumRoleChanged | MetadataCommitted) =>
    void terms.delete(controller);
  observers.on<QuorumRoleChanged>("QuorumRoleChanged", begins);
  observers.on<MetadataCommitted>("MetadataCommitted", begins);
  observers.on<MetadataAppended>("MetadataAppended", ({ controller, epoch }, _node, at) => {
    if (quorum.voter(controller).role !== "leader") return;
    // It waits for ever for a single one, also if that is another: it took itself out (known weakness)
    // [KRA-16].
    if (voters.get(controller)?.length === 1) return;
    heard.evaluated++;
    const term = terms.get(controller) ?? { wroteAt: at, alone: 0 };
    terms.set(controller, term);
    const before = term.alone;
    term.alone += Math.min(at - term.wroteAt, LONGEST_GAP);
    term.wroteAt = at;
    if (before > patience || term.alone <= patience) return;
    const name = controllerName(controller);
    const observed = `${name} leads quorum epoch ${epoch}, and has committed nothing for ${time(term.alone)}`;
    heard.fail(at, observed);
  });
}
