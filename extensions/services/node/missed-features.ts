/** Records what applications have asked for that only the real `node` has. */
import { Realm } from "./realm.ts";

export type Feature = "a native add-on" | "worker threads" | "HTTP/2" | "child processes";

/** The features that have been missed, by machine. It is null unless somebody is asking. */
let missed: Map<string, Set<Feature>> | null = null;

/** Notes that the running application has tried to use a feature. */
export function miss(feature: Feature): void {
  const machine = Realm.current?.name;
  if (machine !== undefined) missed?.set(machine, new Set(missed.get(machine)).add(feature));
}

/** Returns the result of `run`, and what each machine has missed during it. */
export function withMissedFeatures<T>(run: () => T): [T, ReadonlyMap<string, Set<Feature>>] {
  const found = new Map<string, Set<Feature>>();
  missed = found;
  try {
    return [run(), found];
  } finally {
    missed = null;
  }
}
