/** A Java application as the command `java` starts it, whatever the user has named. */
export interface Program {
  /** Options, then a jar, or a class path and a main class. */
  readonly words: readonly string[];
  /** Jars and folders, in their order, by absolute paths. */
  readonly classPath: readonly string[];
  /** In the cache, if some of them are. */
  readonly folder?: string;
}

export function programOnClassPath(classPath: readonly string[], main: string): Program {
  return { words: ["-cp", classPath.join(":"), main], classPath };
}
