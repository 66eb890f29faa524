/**
 * Thrown when a process's internal assertion fails. This indicates a bug in the code, not a cluster
 * failure, and ends the run.
 */
export class AssertionFailed extends Error {
  /** The condition that should have held. */
  readonly sentence: string;
  /** The name of the node on which it failed, or an empty string if unknown. */
  readonly node: string;

  constructor(sentence: string, node = "") {
    super(node === "" ? sentence : `${node}: ${sentence}`);
    this.name = "AssertionFailed";
    this.sentence = sentence;
    this.node = node;
  }
}
