/**
 * `trial explore PROTOCOL`: enumerates all reachable states of a small protocol model and prints the
 * shortest path to a violation. The state counts for the replication protocol can be compared with
 * TLC's.
 */
import { TOOL } from "../../campaign/version.ts";
import { VARIANTS, type VariantId } from "../../model/variants/registry.ts";
import { fitted, grouped, plural } from "../../ui/report/terminal/text.ts";
import { nearest } from "../../util/nearest.ts";
import { TRIAL_COMMAND } from "../../util/trial-command.ts";
import { UsageError } from "../../util/usage-error.ts";
import {
  type ExplorableProtocol,
  PROPERTIES,
  PROTOCOLS,
} from "../../validate/model-checker/catalogue.ts";
import { type Exploration, explore } from "../../validate/model-checker/explore.ts";
import {
  DECISIONS,
  type ExplorableDecisions,
} from "../../validate/model-checker/kraft/catalogue.ts";
import type { Protocol } from "../../validate/model-checker/protocol.ts";
import type { Sizes } from "../../validate/model-checker/state.ts";
import { ExitCode } from "../exit-code.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import { printerOf } from "../output.ts";
import { reportSearches, type SearchCase } from "./explore-cases.ts";

export interface ProtocolOptions {
  readonly sizes?: string;
  readonly by?: string;
  readonly variant?: string;
  readonly property?: string;
  readonly json?: boolean;
  readonly junit?: string;
}

/** A protocol to explore, with its options already validated. */
interface Subject {
  readonly name: string;
  readonly description: string;
  /** A description of the bounds. */
  readonly size: string;
  /** For `--json`. */
  readonly sizes: object;
  /** Describes the symmetry reduction, if any. */
  readonly upTo: string;
  readonly properties: { readonly [name: string]: string };
  /** Explores until `property` is violated. With null, visits all states. */
  readonly explore: (property: string | null) => Exploration;
}

const PROPERTY_WORDS: { readonly [property: string]: string } = {
  weakIsr: "every record that a leader has committed is on all members of its ISR",
  strongIsr: "every committed record is also on all members of the ISR in ZooKeeper",
};

const LIMITS = { replicas: 4, logSize: 4, maxRecords: 4, maxLeaderEpoch: 4 };

const ABSTRACT = [
  "This checked an abstract protocol, and no release or setting of Kafka.",
  "To search with your own settings, name them or their file:",
  `  ${TRIAL_COMMAND} explore --kafka 4.4 --set min.insync.replicas=2`,
  `  ${TRIAL_COMMAND} explore --kafka 4.4 --config server.properties`,
];

export const PROTOCOL_NAMES: readonly string[] = [...PROTOCOLS, ...DECISIONS].map(
  ({ name }) => name,
);

export function exploreProtocols(
  names: readonly string[],
  options: ProtocolOptions,
  io: Io,
): ExitCode {
  const subjects = (names.length === 0 ? ["Kip320"] : names).map((name) => read(name, options));
  const say = printerOf(io, options.json === true);
  const only = options.property;
  for (const { name, properties } of subjects) checkProperty(name, properties, only);
  const cases: SearchCase[] = [];
  const rows = subjects.map((subject) => {
    const from = io.now();
    const whole = subject.explore(only ?? null);
    const seconds = (io.now() - from) / 1000;
    const violations =
      only === undefined
        ? Object.keys(subject.properties).map((property) => ({
            property,
            steps: subject.explore(property).violation,
          }))
        : [{ property: only, steps: whole.violation }];
    say(lines(subject, whole, seconds, violations));
    const { name, sizes } = subject;
    cases.push(
      ...violations.map((one) => caseOf(subject, one.property, one.steps, io.now() - from)),
    );
    return { name, sizes, states: whole.states, depth: whole.levels.length, violations };
  });
  if (names.length === 0) say(ABSTRACT);
  reportSearches(cases, options, io);
  if (options.json === true) {
    const sizes = subjects[0]?.sizes;
    io.out(jsonLine({ tool: TOOL, sizes, protocols: rows }));
  }
  const violated = rows.some(({ violations }) => violations.some(({ steps }) => steps !== null));
  return violated ? ExitCode.VIOLATED : ExitCode.HELD;
}

function caseOf(
  { name, size }: Subject,
  property: string,
  steps: readonly string[] | null,
  wallMs: number,
): SearchCase {
  return {
    name: `${name} ${property}`,
    file: "",
    wallMs,
    verdict: steps === null ? "held" : "violated",
    headline: `${property} ${steps === null ? "holds" : "is violated"} with ${size}`,
    command: (steps ?? []).join("\n"),
  };
}

function lines(
  { name, description, size, upTo, properties }: Subject,
  { states, levels, violation }: Exploration,
  seconds: number,
  violations: readonly { readonly property: string; readonly steps: readonly string[] | null }[],
): string[] {
  const speed = Math.round(states / Math.max(seconds, 0.001));
  const until = violation === null ? "" : " until the violation";
  const out = [
    `${name}: ${description}`,
    `  ${size}`,
    `  ${grouped(states)} distinct states${upTo}${until}, depth ${levels.length}, ${grouped(speed)} states per second`,
  ];
  for (const { property, steps } of violations) {
    const words = `${property} (${properties[property]})`;
    if (steps === null) out.push(`  ${words} holds in all of them`);
    else {
      out.push(`  ${words} is violated after ${plural(steps.length, "step")}:`);
      out.push(...steps.map((step, i) => `    ${String(i + 1).padStart(2)}  ${step}`));
    }
  }
  return [...out.map(fitted), ""];
}

// --- options ---

function read(name: string, options: ProtocolOptions): Subject {
  const by = readBy(options.by);
  const protocol = PROTOCOLS.find((entry) => entry.name === name);
  if (protocol !== undefined) return replication(protocol, options, by);
  const entry = DECISIONS.find((one) => one.name === name);
  if (entry !== undefined) return ofKRaft(entry, options, by);
  const near = nearest(name, PROTOCOL_NAMES);
  const hint = near === null ? `Known: ${PROTOCOL_NAMES.join(", ")}.` : `Did you mean "${near}"?`;
  throw new UsageError(`no protocol "${name}" to explore. ${hint}`);
}

function checkProperty(name: string, properties: Subject["properties"], asked?: string): void {
  if (asked === undefined || Object.hasOwn(properties, asked)) return;
  const known = Object.keys(properties).join(", ");
  throw new UsageError(
    `--property ${asked}: ${name} has ${known}. To search a partition for one of our checks, add --kafka`,
  );
}

type By = "model" | "module" | null;

function readBy(by: string | undefined): By {
  if (by === undefined || by === "model" || by === "module") return by ?? null;
  throw new UsageError(`--by ${by}: expected model or module`);
}

function replication(
  entry: ExplorableProtocol,
  { sizes: text = "2,2,2,2", variant }: ProtocolOptions,
  by: By,
): Subject {
  const { name, description } = entry;
  if (variant !== undefined) {
    const others = DECISIONS.map((one) => one.name).join(", ");
    throw new UsageError(`--variant ${variant}: ${name} has no variants; only ${others} do`);
  }
  const sizes = readSizes(text);
  const protocol = decisions(entry, by);
  const { replicas, logSize, maxRecords, maxLeaderEpoch } = sizes;
  const symmetry = replicas > 2;
  return {
    name,
    description,
    sizes,
    size: `${replicas} replicas, logs of ${logSize}, ${maxRecords} records, ${maxLeaderEpoch + 1} epochs`,
    upTo: symmetry ? " up to the names of replicas" : "",
    properties: PROPERTY_WORDS,
    explore: (asked) => {
      const property = asked === null ? undefined : PROPERTIES[asked];
      return explore({
        protocol,
        sizes,
        symmetry,
        ...(property === undefined ? {} : { property }),
      });
    },
  };
}

/** Prefers the model's decisions, unless `--by module` selects the TLA+ module's. */
function decisions(entry: ExplorableProtocol, by: By): Protocol {
  const protocol = by === null ? (entry.model ?? entry.module) : entry[by];
  if (protocol !== null) return protocol;
  throw new UsageError(
    `${entry.name}: not available with --by ${by}; use --by ${by === "model" ? "module" : "model"}`,
  );
}

function readSizes(text: string): Sizes {
  const parts = /^\d(,\d){3}$/.test(text) ? text.split(",").map(Number) : [];
  const [replicas = 0, logSize = 0, maxRecords = 0, maxLeaderEpoch = 0] = parts;
  const sizes = { replicas, logSize, maxRecords, maxLeaderEpoch };
  const bounded = Object.entries(LIMITS).every(([key, limit]) => {
    const value = sizes[key as keyof Sizes];
    return value >= 1 && value <= limit;
  });
  if (bounded) return sizes;
  throw new UsageError(
    `--sizes ${text}: expected replicas, log size, records, highest epoch, each from 1 to 4, as in 3,2,2,2`,
  );
}

function ofKRaft(entry: ExplorableDecisions, options: ProtocolOptions, by: By): Subject {
  const { name, description, properties } = entry;
  if (by === "module")
    throw new UsageError(`${name}: not available with --by module; use --by model`);
  const sizes = readKRaftSizes(entry, options.sizes);
  const variant = options.variant === undefined ? undefined : readVariant(options.variant);
  return {
    name,
    description:
      variant === undefined
        ? description
        : `${description}; variant: ${VARIANTS[variant].description}`,
    sizes,
    size: entry.sizes.map((one, i) => `${one.description}: ${sizes[i]}`).join(", "),
    upTo: entry.symmetry === undefined ? "" : ` up to the names of ${entry.symmetry}`,
    properties: Object.fromEntries(
      Object.entries(properties).map(([id, one]) => [id, one.description]),
    ),
    explore: (property) =>
      entry.explore({
        sizes,
        ...(variant === undefined ? {} : { variant }),
        ...(property === null ? {} : { property }),
      }),
  };
}

function readKRaftSizes({ name, sizes }: ExplorableDecisions, text?: string): readonly number[] {
  const usual = sizes.map((one) => one.usual);
  if (text === undefined) return usual;
  const given = /^\d(,\d)*$/.test(text) ? text.split(",").map(Number) : [];
  const fits = given.length === sizes.length;
  if (
    fits &&
    sizes.every(({ least = 1, most }, i) => (given[i] ?? -1) >= least && (given[i] ?? 9) <= most)
  ) {
    return given;
  }
  const expected = sizes.map(
    ({ description, least = 1, most }) => `${description} (${least} to ${most})`,
  );
  throw new UsageError(
    `--sizes ${text}: ${name} expects ${expected.join(", ")}, as in ${usual.join(",")}`,
  );
}

function readVariant(text: string): VariantId {
  if (Object.hasOwn(VARIANTS, text)) return text as VariantId;
  const near = nearest(text, Object.keys(VARIANTS));
  const hint = near === null ? "See: trial list variants." : `Did you mean "${near}"?`;
  throw new UsageError(`--variant ${text}: no such variant. ${hint}`);
}
