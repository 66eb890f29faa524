/** A quorum leader counts its own log before flushing it. Without other voters, that commits it [KRA-3]. */
import { defineCause, QUORUM, UNFOUNDED } from "../cause.ts";
import { LostMetadata } from "../shared/lost-metadata.ts";
import { QUORUM_LOST_METADATA } from "./quorum-lost-metadata.ts";

export const SOLE_VOTER_UNSYNCED = defineCause({
  name: "sole-voter-unsynced",
  clause: "K-1",
  reason: "the only controller committed metadata before it had synced it",
  fact: "the only controller lost power and restarted without committed metadata, on a disk that honored every sync",
  reach: QUORUM_LOST_METADATA.reach,
  remedies: ["more-voters"],
  waives: [...QUORUM, ...UNFOUNDED],
  bug: {
    summary:
      "The only controller of a quorum commits metadata before it has synced it. A power loss then takes back changes that brokers have already applied.",
    versions: { on: ["3.9", "4.4"], with: "KRaft" },
    harm: "loses committed metadata",
    scenario: "docs/finds/sole-voter-unsynced.yaml",
    evidence: "real",
    command: "trial run sole-voter-unsynced --seed 1 --real",
    needs: { features: { kraft: true }, has: ["sole-voter"] },
  },
  watch: (context) => void new LostMetadata(context, "sound"),
});
