/** Translates between the host's paths and those that a Node application sees. */

import { realpathSync } from "node:fs";
import { sep } from "node:path";
import { orElse } from "../../../src/util/or-else.ts";
import {
  isAtOrBelow,
  type Mount,
  mountsOfFolder,
  realPathOf,
  shownPathOf,
} from "../../runtime/mounts.ts";
import { WORKING_FOLDER } from "../../runtime/working-folder.ts";

export const PACKAGES = `${sep}node_modules${sep}`;

export interface Paths {
  shown(real: string): string;
  real(shown: string): string;
  /** The name of a module in a stack trace. */
  inStack(real: string): string;
}

const same = (path: string): string => path;
export const REAL_PATHS: Paths = { shown: same, real: same, inStack: same };

export class FixedPaths implements Paths {
  /** The project as the scenario names it, which may lead through a symbolic link. */
  readonly #project: Mount;
  readonly #around: readonly Mount[];
  /** The installations that are not in or above the project, in the order of their first use. */
  readonly #linked: Mount[] = [];

  constructor(project: string) {
    this.#project = { shown: WORKING_FOLDER, real: project };
    this.#around = mountsOfFolder(orElse(() => realpathSync(project), project));
  }

  shown(path: string): string {
    if (isAtOrBelow(path, this.#project.real)) return shownPathOf([this.#project], path);
    const [owner = "", ...packages] = path.split(PACKAGES);
    const isAround = this.#around.some(({ real }) => real === owner);
    if (packages.length === 0 || isAround) return shownPathOf(this.#around, path);
    const linked = this.#linked;
    if (!linked.some(({ real }) => real === owner))
      linked.push({ shown: `/.libraries/${linked.length}`, real: owner });
    return shownPathOf(linked, path);
  }

  real(path: string): string {
    return realPathOf([...this.#around, ...this.#linked], path);
  }

  /** A package has one name wherever it is installed, because some come with kafka-trial. */
  inStack(path: string): string {
    const at = path.lastIndexOf(PACKAGES);
    return at < 0 ? this.shown(path) : WORKING_FOLDER + path.slice(at);
  }
}
