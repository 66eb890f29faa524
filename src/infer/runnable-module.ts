/** A program that was found in a project. */

export interface RunnableModule {
  /** A Java project's folder or a JavaScript file, relative to the root. */
  readonly module: string;
  /** The folder with its build file. */
  readonly folder: string;
  /** Empty if it has no name but the project's. */
  readonly name: string;
  /** The `.env` files that its start command names. */
  readonly envFiles: readonly string[];
  readonly usesKafka: boolean;
  /** Why it cannot run in a trial, or null. */
  readonly obstacle: string | null;
}
