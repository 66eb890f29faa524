/** Formats the results of the transfers workload for screens and reports. */
import type { TransferAccount, TransferEffect } from "../../checks/transfer-account.ts";
import { grouped, plural } from "../../util/numbers.ts";

/** Returns headline phrases such as `2 transfers applied partially`. */
export function transferFlaws(account: TransferAccount | undefined): string[] {
  if (account === undefined) return [];
  const { half, twice, never, givenUp } = account;
  const failed = never === null ? 0 : never - givenUp;
  return [
    half === null || half === 0 ? "" : `${plural(half, "transfer")} applied partially`,
    twice === 0 ? "" : `${plural(twice, "transfer")} applied twice`,
    failed === 0 ? "" : `${plural(failed, "transfer")} not applied`,
  ].filter((words) => words !== "");
}

/** Summarizes the transfers in one line. */
export function formatTransferAccount(account: TransferAccount): string {
  const { transfers, once, half, twice, sum, topic } = account;
  const made = `${grouped(once)} of ${plural(transfers, "transfer")} in ${topic} took effect once`;
  if (sum === null) return `${made}, as far as ${topic} could be read`;
  const rest = half === 0 && twice === 0 && once < transfers ? ", the rest not at all" : "";
  const balance =
    sum === 0 ? "the total balance is unchanged" : `the total balance is off by ${grouped(sum)}`;
  return `${made}${rest}; ${balance}`;
}

const OUTCOMES = {
  once: "took effect once",
  never: "never took effect",
  half: "took effect partially",
  twice: "took effect twice",
} as const;

/** `transfer t1.17 never took effect: aborted on purpose`. */
export function formatTransfer({ transfer, fate, description }: TransferEffect): string {
  return `transfer ${transfer} ${OUTCOMES[fate]}${description === "" ? "" : `: ${description}`}`;
}

/** Gives examples of the two worst flaws. A single one could be a deliberate abort. */
export function transferCauses(account: TransferAccount): string[] {
  if (transferFlaws(account).length === 0) return [];
  return account.episodes
    .filter(({ fate }) => fate !== "once")
    .slice(0, 2)
    .map((episode) => formatTransfer({ ...episode, transfer: episode.first }));
}
