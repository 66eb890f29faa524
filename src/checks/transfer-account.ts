/** Plain-data types that describe the outcome of transfers, as read_committed consumers see it. */

/** Transfers that had the same outcome for the same reason. */
export interface TransferEpisode {
  /**
   * `never`: neither side took effect. `once`: both did, but the client did not learn that. `half`:
   * only one side did. `twice`: both did more than once.
   */
  readonly fate: "never" | "once" | "half" | "twice";
  readonly transfers: number;
  /** The first of them, such as `t1.17`. */
  readonly first: string;
  readonly description: string;
}

/** How many transfers took effect once, never, partly or twice. */
export interface TransferAccount {
  readonly topic: string;
  /**
   * The number of transfers started. The counts below are null if some accounts could not be read
   * in full.
   */
  readonly transfers: number;
  readonly once: number;
  readonly never: number | null;
  readonly half: number | null;
  readonly twice: number;
  /** The number of transfers that the application aborted on purpose. They are included in `never`. */
  readonly givenUp: number;
  /** The total over all accounts, which is 0 if no money was lost or created. */
  readonly sum: number | null;
  /** Incorrect outcomes first, then indeterminate ones, each sorted by transfer count. */
  readonly episodes: readonly TransferEpisode[];
}

/** The outcome of one transfer. */
export interface TransferEffect {
  readonly transfer: string;
  readonly fate: TransferEpisode["fate"];
  readonly description: string;
}

/** The outcome of all transfers, available after the trial ends. */
export interface TransfersSeen {
  account(): TransferAccount;
  effectOf(value: string): TransferEffect | null;
}
