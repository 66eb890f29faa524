/** What became of transfers between accounts, among the first lines of a trial's screen. */
import type { TransferAccount, TransferEpisode } from "../../../checks/transfer-account.ts";
import { transferAccountWords } from "../../../trial/outcome/transfer-words.ts";
import { field, items } from "./fields.ts";
import { plural } from "./text.ts";

/** So many of each kind are told; `verbose` tells all that are known. */
const TOLD = 2;

const FATES = [
  ["half", "torn"],
  ["twice", "twice"],
  ["never", "never"],
  ["once", "in doubt"],
] as const;

export function transferLines(account: TransferAccount | undefined, verbose: boolean): string[] {
  if (account === undefined) return [];
  return [
    field("transfers", transferAccountWords(account)),
    ...FATES.flatMap(([fate, label]) => {
      const own = account.episodes.filter((one) => one.fate === fate);
      const reported = verbose ? own : own.slice(0, TOLD);
      const left = own.slice(reported.length).reduce((sum, { transfers }) => sum + transfers, 0);
      const rest = left === 0 ? [] : [`and ${plural(left, "other")}`];
      return items(label, [...reported.map(episodeWords), ...rest]);
    }),
  ];
}

function episodeWords({ transfers, first, description }: TransferEpisode): string {
  return `${transfers === 1 ? first : plural(transfers, "transfer")}: ${description}`;
}
