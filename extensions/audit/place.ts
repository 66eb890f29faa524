/** Where in the user's files a setting is, or has to be added. */

export interface Place {
  /** Null if none of the audited files configures the owner. */
  readonly file: string | null;
  /** Null if the setting has to be added to the file. */
  readonly line: number | null;
  /** The line of each topic or node, if there are several. */
  readonly lines?: readonly number[];
  /** The key on that line, or the key to add, if it is not `setting`. */
  readonly spelling?: string;
  /** The part of the file that the setting has to be added to. */
  readonly section?: string;
}
