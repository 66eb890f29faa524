/** Works out what an operator would keep by forcing an election where lost brokers leave no leader. */
import type { ClusterView } from "../../observe/state/cluster-view.ts";
import { brokerName } from "../../observe/state/roles.ts";
import { groupBy } from "../../util/group-by.ts";
import type { UncleanElection } from "../outcome/outcome.ts";
import type { SurvivingCopies } from "../outcome/records/surviving-copies.ts";
import { partitionNameOf } from "../outcome/records/topic-incarnations.ts";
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
    const [leader] = lost.survivorsAmong(partition.assignment?.replicas ?? []);
    const values = unreadable.get(partition.name) ?? [];
    if (leader === undefined || lost.blockageOf(partition) !== "no-leader" || values.length === 0)
      return [];
    const kept = values.filter((value) =>
      survivors.holdersOf(keyOf(value, trial), trial.ops.values.textOf(value)).includes(leader),
    );
    const volume = records.volumeOf(kept);
    return {
      partition: partition.name,
      leader: brokerName(leader),
      records: kept.length,
      ...(volume && { volume }),
    };
  });
}
