/** Loads all claims: first those about ZooKeeper mode or any mode, then those about KRaft. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { packageRoot } from "../../campaign/library.ts";
import type { Claim, Exhibit } from "./claim.ts";

/**
 * A claim as written in YAML. Lists and an exhibit's clause are optional, and all values are
 * strings.
 */
interface Written extends Omit<Claim, "searches" | "exhibits"> {
  readonly searches?: Claim["searches"];
  readonly exhibits?: readonly (Omit<Exhibit, "clause"> & Partial<Exhibit>)[];
}

const FILES = ["claims.yaml", "kraft-claims.yaml"];

export const CLAIMS: readonly Claim[] = FILES.flatMap((file) => {
  const text = readFileSync(join(packageRoot(), "claims", file), "utf8");
  return parse(text, { schema: "failsafe" }) as readonly Written[];
}).map(({ searches = [], exhibits = [], ...claim }) => ({
  ...claim,
  searches,
  exhibits: exhibits.map((exhibit) => ({
    clause: /^[CK]-\d+[a-z]?/.exec(exhibit.file)?.[0] ?? "",
    ...exhibit,
  })),
}));

/** Returns the distinct exhibits. Several claims may share one. */
export function exhibitsOf(claims: readonly Claim[]): Exhibit[] {
  const byFile = new Map<string, Exhibit>();
  for (const { exhibits } of claims) {
    for (const exhibit of exhibits)
      if (!byFile.has(exhibit.file)) byFile.set(exhibit.file, exhibit);
  }
  return [...byFile.values()];
}
