/** A scenario file that has been read, but not parsed. */
export interface ScenarioSource {
  /** The shipped name or path, as it appears in messages and commands. */
  readonly argument: string;
  /** Path for messages, relative to the working directory if the file is inside it. */
  readonly file: string;
  readonly text: string;
  /** True for the scenarios that come with kafka-trial. */
  readonly isShipped?: boolean;
}
