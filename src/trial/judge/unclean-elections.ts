/** Works out what an operator would keep by forcing an election where lost brokers leave no leader. */
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { type ExistingPartition, without } from "../../observe/state/existing-data.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { bytesBetween } from "../../protocol/existing-data.ts";
import { groupBy } from "../../util/group-by.ts";
import { existingAmount } from "../outcome/existing-counts.ts";
import type { UncleanElection } from "../outcome/outcome.ts";
import type { SurvivingCopies } from "../outcome/records/surviving-copies.ts";
import { partitionNameOf } from "../outcome/records/topic-incarnations.ts";
import { type Amount, sumAmounts } from "../volume.ts";
import { type AccountSources, keyOf } from "./record-account.ts";

export function uncleanElections(
  trial: AccountSources,
  view: ClusterView,
  survivors: SurvivingCopies,
): UncleanElection[] {
  const { lost } = view;
  // Any election needs a controller.
  if (lost.majority.length > 0) return [];
  const { records } = trial.tally;
  const unreadable = groupBy(records.unreadable(), (value) => partitionNameOf(keyOf(value, trial)));
  return lost.blocked.flatMap((partition): UncleanElection | [] => {
    // The controller takes the first live replica of the assignment, however short its log is.
    const replicas = lost.survivorsAmong(partition.assignment?.replicas ?? []);
    const [leader] = replicas;
    if (leader === undefined || lost.blockageOf(partition) !== "no-leader") return [];
    const values = unreadable.get(partition.name) ?? [];
    const existing = view.existing.of(partition);
    if (values.length === 0 && replicas.every((id) => existingOn(id, existing).length === 0))
      return [];
    const kept = values.filter((value) =>
      survivors.holdersOf(keyOf(value, trial), trial.ops.values.textOf(value)).includes(leader),
    );
    const sent = { records: kept.length, volume: records.volumeOf(kept) };
    const amount = sumAmounts([sent, ...existingOn(leader, existing)]);
    return { partition: partition.name, leader: brokerName(leader), ...amount };
  });
}

function existingOn(broker: number, existing: ExistingPartition | undefined): Amount[] {
  if (existing === undefined) return [];
  return without(existing.held.get(broker) ?? [], 0, existing.deletedBelow).map(({ from, to }) =>
    existingAmount([from, to - 1], bytesBetween(existing.data, from, to)),
  );
}
