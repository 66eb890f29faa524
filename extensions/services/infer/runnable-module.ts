/** A program that was found in a project. */

export interface RunnableModule {
  /** A Java project's folder, a Go package or a program's main file, relative to the root. */
  readonly module: string;
  /** The folder with its build file. */
  readonly folder: string;
  /** Empty if it has no name but the project's. */
  readonly name: string;
  /** The `.env` files that its start command names. */
  readonly envFiles: readonly string[];
  /** How it starts in `folder`, unless it is Java or JavaScript. */
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  /** The variables that `command` needs in order to start. */
  readonly env?: { readonly [name: string]: string };
  /** What `go build` is given in `folder`, to make the program that `command` names. */
  readonly goPackage?: string;
  readonly usesKafka: boolean;
  /** Why it cannot run in a trial, or null. */
  readonly obstacle: string | null;
}

/** Matches the names of scripts and files that do chores. */
export const NOT_A_SERVICE =
  /test|lint|build|migrat|seed|format|debug|clean|config|admin|setup|topic|benchmark|reset.?db|db.reset/i;

/** `consumer/index.js` is named `consumer`, and `src/main.ts` gets an empty name. */
export function nameOfEntry(path: string): string {
  const words = path.replace(/\.([cm]?[jt]s|py|go)$/, "").split("/");
  const generic = /^(index|main|__main__|app|server|src|bin|cmd|www|lib|apps?|\.)$/;
  return words.findLast((word) => !generic.test(word)) ?? "";
}
