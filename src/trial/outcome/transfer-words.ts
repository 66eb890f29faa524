/** What became of transfers between accounts, in words: the same on every screen. */
import type { TransferAccount, TransferEffect } from "../../checks/transfer-account.ts";
import { grouped, plural } from "../../util/numbers.ts";

/** `2 transfers torn`, for the first line of an answer. */
export function transferFlaws(account: TransferAccount | undefined): string[] {
  if (account === undefined) return [];
  const { half, twice, never, givenUp } = account;
  const failed = never === null ? 0 : never - givenUp;
  return [
    half === null || half === 0 ? "" : `${plural(half, "transfer")} torn`,
    twice === 0 ? "" : `${plural(twice, "transfer")} made twice`,
    failed === 0 ? "" : `${plural(failed, "transfer")} not made`,
  ].filter((words) => words !== "");
}

/** `709 of 780 transfers between accounts made, each of them once; the sum is what it was`. */
export function transferAccountWords(account: TransferAccount): string {
  const { transfers, once, half, twice, sum, topic } = account;
  const made = `${grouped(once)} of ${plural(transfers, "transfer")} in ${topic} took effect once`;
  if (sum === null) return `${made}, as far as ${topic} could be read`;
  const rest = half === 0 && twice === 0 ? ", the others never" : "";
  const balance = sum === 0 ? "the sum is what it was" : `the sum is off by ${grouped(sum)}`;
  return `${made}${rest}; ${balance}`;
}

const FATES = {
  once: "took effect once",
  never: "never took effect",
  half: "took effect by half",
  twice: "took effect twice",
} as const;

/** `transfer t1.17 never took effect: aborted on purpose`. */
export function transferWords({ transfer, fate, description }: TransferEffect): string {
  return `transfer ${transfer} ${FATES[fate]}${description === "" ? "" : `: ${description}`}`;
}
