/** The values of a scenario's `focus`. With `none`, the trial runs as the file describes it. */
export const FOCUS_NAMES = [
  "cluster",
  "replication",
  "log",
  "quorum",
  "zookeeper",
  "groups",
  "transactions",
  "producer",
  "requests",
  "dense",
  "none",
] as const;
export type FocusName = (typeof FOCUS_NAMES)[number];
