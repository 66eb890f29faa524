/** What a rollout leaves for the operator who will repeat it on a real cluster. */

/** The edits that a rollout made to the user's files, and the limits of the rehearsal. */
export interface Runbook {
  /** In the order of the steps, including those that were not reached. */
  readonly edits: readonly FileEdit[];
  /** The problems for which the trial knows no edit. Any of them stops the rollout. */
  readonly rejections: readonly FileRejection[];
  /** The parts of a real rollout that the trial left out. */
  readonly notRehearsed: readonly string[];
}

/** A change of one setting in the file of a broker or a controller. */
export interface FileEdit {
  /** The step's number, or 0 for the files with which the cluster starts. */
  readonly step: number;
  readonly file: string;
  readonly setting: string;
  /** Null if the setting is removed. Angle brackets mark a value that only the operator knows. */
  readonly value: string | null;
  /** Why this file needs the edit. Absent for the edits that every cluster makes in this step. */
  readonly reason?: string;
}

/** A file with which a server would not start or register, even after its edits. */
export interface FileRejection {
  /** The step's number, or 0 for the files with which the cluster starts. */
  readonly step: number;
  /** What is wrong, usually with Kafka's own error. */
  readonly reason: string;
}
