/** The step with which the operator reports a probe, which is a request whose outcome is known in advance. */
export interface ProbeAnswered {
  readonly kind: "ProbeAnswered";
  /** Such as `CreateTopics with no partitions`. */
  readonly request: string;
  /** The name of an error, or the value that was read. */
  readonly outcome: string;
  /** The correct outcomes. */
  readonly expected: readonly string[];
  /** Set if they are certain only until the first fault or operator action, as in a script. */
  readonly needsCalm?: true;
}

/** Starts the names of the probes' topics. Their records are not in the clients' history. */
export const PROBE_TOPIC_PREFIX = "trial-probe.";
