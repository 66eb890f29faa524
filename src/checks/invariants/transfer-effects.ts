/**
 * Determines whether each transfer between accounts took effect once, never, twice or by half, and
 * why.
 */
import { formatTime } from "../../sim/index.ts";
import type { TransferAccount, TransferEffect, TransferEpisode } from "../transfer-account.ts";
import type { Side, Transfer, TransferLedger } from "./transfer-ledger.ts";

const EPISODES_LISTED = 20;
const GIVEN_UP = "aborted on purpose";
const FATES = ["half", "twice", "once", "never"] as const;

export class TransferEffects {
  readonly #ledger: TransferLedger;
  readonly #whole: boolean;

  /**
   * `whole` is true if the accounts were read to the end. If not, missing transfers cannot be
   * identified.
   */
  constructor(ledger: TransferLedger, whole: boolean) {
    this.#ledger = ledger;
    this.#whole = whole;
  }

  account(): TransferAccount {
    const episodes = new Map<string, TransferEpisode & { transfers: number }>();
    const counts = { never: 0, once: 0, half: 0, twice: 0 };
    let [givenUp, sum] = [0, 0];
    for (const transfer of this.#ledger.transfers.values()) {
      for (const { amount } of transfer.found) sum += amount;
      const fate = fateOf(transfer);
      counts[fate]++;
      const description = this.#why(transfer, fate);
      if (description === GIVEN_UP) givenUp++;
      if (description === "" || (!this.#whole && (fate === "never" || fate === "half"))) continue;
      const key = `${fate} ${description}`;
      const known = episodes.get(key);
      if (known !== undefined) known.transfers++;
      else episodes.set(key, { fate, transfers: 1, first: transfer.name, description });
    }
    const { once, twice } = counts;
    const certain = (count: number) => (this.#whole ? count : null);
    return {
      ...{ topic: this.#ledger.topic, transfers: this.#ledger.transfers.size },
      ...{ once, twice, givenUp },
      ...{ never: certain(counts.never), half: certain(counts.half), sum: certain(sum) },
      episodes: [...episodes.values()]
        .sort((a, b) => rankOf(a) - rankOf(b) || b.transfers - a.transfers)
        .slice(0, EPISODES_LISTED),
    };
  }

  /** Looks up a transfer by the value of one of its records; null if there is none. */
  effectOf(value: string): TransferEffect | null {
    const transfer = this.#ledger.transfers.get(value.replace(/\/.*$/, ""));
    if (transfer === undefined) return null;
    const fate = fateOf(transfer);
    if (!this.#whole && fate !== "once") return null;
    return { transfer: transfer.name, fate, description: this.#why(transfer, fate) };
  }

  /** Empty if the client committed the transfer and it took effect. */
  #why(transfer: Transfer, fate: TransferEpisode["fate"]): string {
    const { ended, found, client } = transfer;
    if (fate === "half") return formatTorn(found);
    if (fate === "twice") return `its records appear at several offsets: ${placesOf(found)}`;
    if (ended?.how === "committed") {
      return fate === "once"
        ? ""
        : `${client} got a successful commit, but its records are missing`;
    }
    if (ended?.how === "given up" && fate === "never") return GIVEN_UP;
    return `${this.#end(transfer)}; ${this.#decision(transfer)}`;
  }

  /** How the transfer ended for its client. */
  #end({ client, ended }: Transfer): string {
    if (ended === null) return `${client} was still working on it`;
    const when = formatTime(ended.at);
    if (ended.how === "unknown")
      return `${client} requested the commit and got ${ended.code} at ${when}`;
    if (ended.how === "failed")
      return `${client} got ${ended.code} at ${when}, before it could commit`;
    if (ended.how === "given up") return `${client} aborted it on purpose at ${when}`;
    return `${client} ${ended.how} at ${when}`;
  }

  #decision({ client, node, ended, isOpen, decision }: Transfer): string {
    if (decision === null) {
      return isOpen ? "it was never decided" : "no partition was added to it";
    }
    const { committed, at, fenced } = decision;
    const when = formatTime(at);
    if (committed) return `its commit was decided at ${when}`;
    if (!fenced) return `it was aborted at ${when}`;
    const isRestarted =
      ended !== null &&
      ended.at <= at &&
      (ended.code !== null || this.#ledger.startedSince(node, ended.at));
    const why = isRestarted
      ? `when ${client} reinitialized its transactional id`
      : "when its transaction.timeout.ms expired";
    return `it was aborted at ${when}, ${why}`;
  }
}

function rankOf({ fate }: TransferEpisode): number {
  return FATES.indexOf(fate);
}

function fateOf({ found }: Transfer): TransferEpisode["fate"] {
  if (found.length === 0) return "never";
  const copies = new Map<string, number>();
  for (const { value } of found) copies.set(value, (copies.get(value) ?? 0) + 1);
  const [one, other] = [...copies.values()];
  if (copies.size !== 2 || one !== other) return "half";
  return one === 1 ? "once" : "twice";
}

function formatTorn(found: readonly Side[]): string {
  const there = found.map(({ value }) => `"${value}"`).join(", ");
  return `found only ${there} at ${placesOf(found)}`;
}

function placesOf(found: readonly Side[]): string {
  return found.map(({ topic, partition, offset }) => `${topic}-${partition}@${offset}`).join(", ");
}
