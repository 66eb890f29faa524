/** A Java application's command line, independent of how the user specified it. */
export interface Program {
  /** Options, then a jar, or a class path and a main class. */
  readonly commandLine: readonly string[];
  /** The absolute paths of its jars and folders, in order. */
  readonly classPath: readonly string[];
  /** The cache folder that holds some of them, if any. */
  readonly folder?: string;
}

export function programOnClassPath(classPath: readonly string[], main: string): Program {
  return { commandLine: ["-cp", classPath.join(":"), main], classPath };
}
