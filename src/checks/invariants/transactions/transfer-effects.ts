/**
 * Determines whether each transfer between accounts took effect once, never, twice or by half, and
 * why.
 */
import { formatTime } from "../../../sim/index.ts";
import type { TransferAccount, TransferEffect, TransferEpisode } from "../../transfer-account.ts";
import type { Side, Transfer, TransferTracker } from "./transfer-tracker.ts";

const EPISODES_LISTED = 20;
const GIVEN_UP = "aborted on purpose";
const OUTCOMES = ["half", "twice", "once", "never"] as const;

export class TransferEffects {
  readonly #tracker: TransferTracker;
  readonly #whole: boolean;

  /**
   * `whole` is true if the accounts were read to the end. If not, missing transfers cannot be
   * identified.
   */
  constructor(tracker: TransferTracker, whole: boolean) {
    this.#tracker = tracker;
    this.#whole = whole;
  }

  account(): TransferAccount {
    const episodes = new Map<string, TransferEpisode & { transfers: number }>();
    const counts = { never: 0, once: 0, half: 0, twice: 0 };
    let [givenUp, sum] = [0, 0];
    for (const transfer of this.#tracker.transfers.values()) {
      for (const { amount } of transfer.found) sum += amount;
      const outcome = outcomeOf(transfer);
      counts[outcome]++;
      const description = this.#why(transfer, outcome);
      if (description === GIVEN_UP) givenUp++;
      if (description === "" || (!this.#whole && (outcome === "never" || outcome === "half")))
        continue;
      const key = `${outcome} ${description}`;
      const known = episodes.get(key);
      if (known !== undefined) known.transfers++;
      else episodes.set(key, { fate: outcome, transfers: 1, first: transfer.name, description });
    }
    const { once, twice } = counts;
    const certain = (count: number) => (this.#whole ? count : null);
    return {
      ...{ topic: this.#tracker.topic, transfers: this.#tracker.transfers.size },
      ...{ once, twice, givenUp },
      ...{ never: certain(counts.never), half: certain(counts.half), sum: certain(sum) },
      episodes: [...episodes.values()]
        .sort((a, b) => rankOf(a) - rankOf(b) || b.transfers - a.transfers)
        .slice(0, EPISODES_LISTED),
    };
  }

  /** Looks up a transfer by the value of one of its records; null if there is none. */
  effectOf(value: string): TransferEffect | null {
    const transfer = this.#tracker.transfers.get(value.replace(/\/.*$/, ""));
    if (transfer === undefined) return null;
    const outcome = outcomeOf(transfer);
    if (!this.#whole && outcome !== "once") return null;
    return { transfer: transfer.name, fate: outcome, description: this.#why(transfer, outcome) };
  }

  /** Empty if the client committed the transfer and it took effect. */
  #why(transfer: Transfer, outcome: TransferEpisode["fate"]): string {
    const { ended, found, client } = transfer;
    if (outcome === "half") return formatTorn(found);
    if (outcome === "twice") return `its records appear at several offsets: ${placesOf(found)}`;
    if (ended?.how === "committed") {
      return outcome === "once"
        ? ""
        : `${client} got a successful commit, but its records are missing`;
    }
    if (ended?.how === "given up" && outcome === "never") return GIVEN_UP;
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

  #decision({ client, isOpen, decision }: Transfer): string {
    if (decision === null) {
      return isOpen ? "it was never decided" : "no partition was added to it";
    }
    const { committed, at, fenced, isAfterRestart } = decision;
    const when = formatTime(at);
    if (committed) return `its commit was decided at ${when}`;
    if (!fenced) return `it was aborted at ${when}`;
    const why = isAfterRestart
      ? `when ${client} reinitialized its transactional id`
      : "when its transaction.timeout.ms expired";
    return `it was aborted at ${when}, ${why}`;
  }
}

function rankOf({ fate: outcome }: TransferEpisode): number {
  return OUTCOMES.indexOf(outcome);
}

function outcomeOf({ found }: Transfer): TransferEpisode["fate"] {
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
