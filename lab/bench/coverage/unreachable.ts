/** The branches of src/model that no generated trial can take, each with the reason. */
import { readFileSync } from "node:fs";
import type { Branch } from "./branches.ts";
import type { Entry } from "./entry.ts";
import { OF_CLIENTS } from "./unreachable-clients.ts";
import { OF_SERVERS } from "./unreachable-servers.ts";

const TABLES = [
  "clients/consumer",
  "clients/network",
  "clients/producer",
  "kafka/controller",
  "kafka/coordinator",
  "kafka/coordinator/transaction",
  "kafka/log",
  "kafka/quorum",
  "kafka/quorum-controller",
  "kafka/replica",
  "zookeeper",
].map((folder) => readFileSync(`src/model/${folder}/decisions.ts`, "utf8"));
const RELEASES = readFileSync("src/model/kafka/releases.ts", "utf8");

/** The decisions that are constants in every release, with their values. */
const CONSTANTS = new Map(
  [...TABLES.join("").matchAll(/^ {2}(\w+): \(\)(?:: boolean)? => (true|false),/gm)]
    .filter(([, name]) => !new RegExp(`\\b${name}\\b`).test(RELEASES))
    .map(([, name, value]) => [name, value === "true"]),
);

/** True for the other way through an `if` whose whole condition is such a decision. */
function needsVariant({ text }: Branch): boolean {
  const [, not, name, way] =
    /^if \((!?)(?:[\w.#]+\.)?(\w+)\(\)\).*\(never (\w+)\)$/.exec(text) ?? [];
  const value = CONSTANTS.get(name);
  return value !== undefined && (not === "" ? value : !value) !== (way === "true");
}

const UNREACHABLE: readonly Entry[] = [
  { reason: "only a variant decides this way", matches: needsVariant },
  {
    reason: "the model has a bug if this is thrown",
    matches: ({ text }) => /^if \(.*\) throw new Error\(.*\(never true\)$/.test(text),
  },
  {
    reason: "the model has a bug if another kind of error is caught",
    matches: ({ text }) =>
      /^if \(!\(\w+ instanceof (KafkaClient|Range)Error\)\) throw \w+; +\(never true\)$/.test(text),
  },
  ...OF_SERVERS,
  ...OF_CLIENTS,
];

export function isListed(branch: Branch): boolean {
  return UNREACHABLE.some(({ matches }) => matches(branch));
}

/** Describes each listed branch that a trial took, and each entry that matches no branch. */
export function wrongEntries(all: readonly Branch[]): string[] {
  return UNREACHABLE.flatMap(({ reason, matches }) => {
    const own = all.filter(matches);
    if (own.length === 0) return [`no branch is left for which ${reason}`];
    const taken = own.filter(({ isTaken }) => isTaken);
    return taken.map(({ path, line }) => `${path}:${line} was taken, although ${reason}`);
  });
}
