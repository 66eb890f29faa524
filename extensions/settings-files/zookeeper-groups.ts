/** Compares ZooKeeper's hierarchical quorum, as `group.N` and `weight.N` define it, with a plain majority. */
import { ENSEMBLE_MAX } from "../../src/scenario/schema/scenario-schema.ts";
import type { Server } from "./hosts.ts";
import type { Entry } from "./text/properties.ts";

export const GROUP_SETTING = /^(group|weight)\.\d+$/;

/** The weights of each group's voters, by their IDs. */
type Groups = readonly ReadonlyMap<string, number>[];

/** Returns null if ZooKeeper would not accept the groups. `servers` is empty if no list was read. */
export function groupsIn(entries: readonly Entry[], servers: readonly Server[]): Groups | null {
  const values = new Map(entries.map(({ name, value }) => [name, value.trim()]));
  const votes = (id: string): boolean =>
    servers.length === 0 || servers.some((server) => server.id === id && !server.isObserver);
  const lists = [...values].flatMap(([name, value]) =>
    /^group\.\d+$/.test(name) ? [value.split(":")] : [],
  );
  const ids = lists.flat();
  const weightOf = (id: string): string => values.get(`weight.${id}`) ?? "1";
  const isValid =
    ids.every((id) => /^\d+$/.test(id) && /^\d+$/.test(weightOf(id))) &&
    new Set(ids).size === ids.length &&
    servers.every(({ id, isObserver }) => isObserver || ids.includes(id));
  const groups = lists.map(
    (list) => new Map(list.filter(votes).map((id) => [id, Number(weightOf(id))])),
  );
  return isValid && hasQuorum(groups, ids) ? groups : null;
}

/** A quorum has more than half of the weight in more than half of the groups that have any. */
function hasQuorum(groups: Groups, running: readonly string[]): boolean {
  const weight = (group: Groups[number], ids: Iterable<string>): number =>
    [...ids].reduce((sum, id) => sum + (group.get(id) ?? 0), 0);
  const voting = groups.filter((group) => weight(group, group.keys()) > 0);
  const won = voting.filter((group) => 2 * weight(group, running) > weight(group, group.keys()));
  return 2 * won.length > voting.length;
}

/**
 * Returns each number of failed voters at which the groups may keep or lose a quorum where a majority would
 * not. Returns undefined for more voters than are simulated.
 */
export function deviationsOf(groups: Groups): { voters: number; failed: number[] } | undefined {
  const ids = groups.flatMap((group) => [...group.keys()]);
  if (ids.length > ENSEMBLE_MAX) return undefined;
  const subsets = ids.reduce<string[][]>(
    (sets, id) => sets.flatMap((set) => [set, [...set, id]]),
    [[]],
  );
  const failed = subsets
    .filter((running) => hasQuorum(groups, running) !== 2 * running.length > ids.length)
    .map((running) => ids.length - running.length);
  return { voters: ids.length, failed: [...new Set(failed)].sort((a, b) => a - b) };
}
