/**
 * Eight bugs from Kafka's history, and the search that has to find them. The list and the budget were set before
 * any trial had run on these releases. The bugs were chosen from the commit messages of their fixes.
 */

export interface HistoricalBug {
  readonly id: string;
  readonly summary: string;
  /** The first release with the fix. Kafka 2.8.0 has all of these bugs. */
  readonly fixedIn: string;
}

export const BUGS: readonly HistoricalBug[] = [
  {
    id: "KAFKA-12996",
    summary: "A diverging follower below the leader's log start stops fetching",
    fixedIn: "2.8.1",
  },
  {
    id: "KAFKA-13141",
    summary: "A leader counts the fetch offset of a follower whose log diverges",
    fixedIn: "2.8.1",
  },
  {
    id: "KAFKA-12686",
    summary: "A LeaderAndIsr request races with an AlterIsr request in flight",
    fixedIn: "3.0.0",
  },
  {
    id: "KAFKA-13091",
    summary: "The high watermark does not advance after an ISR shrink",
    fixedIn: "3.1.0",
  },
  {
    id: "KAFKA-13194",
    summary: "The cleaner compacts records above the high watermark",
    fixedIn: "3.1.0",
  },
  {
    id: "KAFKA-14140",
    summary: "The controller lets an offline replica join the ISR",
    fixedIn: "3.3.0",
  },
  {
    id: "KAFKA-13972",
    summary: "A canceled reassignment leaves a stray replica",
    fixedIn: "3.4.1",
  },
  {
    id: "KAFKA-14704",
    summary: "A follower raises its high watermark before it truncates",
    fixedIn: "3.4.1",
  },
];

/** The budget: these seeds of `kafka-search`, by release. */
export const SEARCHES: { readonly [release: string]: string } = {
  "2.8.2": "1..40",
  "2.8.0": "41..120",
};
