/** Decides which fields of a scenario's `expect:` are enforced. */
import { RandomStreams } from "../sim/index.ts";
import { withImpliedRelease } from "./clients/group-protocol.ts";
import {
  type ChosenKafka,
  DEFAULT_KAFKA,
  findRelease,
  modeOfRelease,
  NEWEST_KAFKA,
} from "./cluster/kafka-release.ts";
import { inItsMode } from "./cluster/mode.ts";
import { type Fields, isFields } from "./fields.ts";
import type { Override } from "./overrides.ts";
import { isPick } from "./random/draw.ts";
import type { ParsedScenario } from "./schema/scenario-schema.ts";

type Expected = Partial<ParsedScenario["expect"]>;

/** How a trial got its release and its control plane. */
export interface ClusterChoice {
  /** The file's own fields. */
  readonly own: Fields;
  /** Those fields without the release, and in the mode that runs. */
  readonly converted: Fields;
  readonly kafka: ChosenKafka | null;
  readonly overrides: readonly Override[];
  readonly seed: string;
  readonly variant: string | null;
  readonly isShipped: boolean;
}

/** Splits what a file expects into what decides the exit code and what only gets a warning. */
export function splitExpectations(
  { outside, ...others }: Expected,
  choice: ClusterChoice,
): { readonly expected: Expected; readonly unenforced?: Expected } {
  if (outside === undefined) return { expected: others };
  return isAboutThisCluster(outside, choice)
    ? { expected: { ...others, outside } }
    : { expected: others, unenforced: { outside } };
}

/** Which waivers apply depends on the release and the control plane. */
function isAboutThisCluster(outside: readonly string[], choice: ClusterChoice): boolean {
  const { own, converted, kafka, isShipped } = choice;
  if (converted === own) return true;
  if (isShipped || !runsAsWritten(choice)) return false;
  if (outside.length === 0) return true;
  // A shrunk file has a release and a list of waivers that its owner never wrote, and looks like any other
  // file. It never has `mode`, and it has an empty list only if its owner demanded that.
  return kafka === null && !isPick(own["mode"]);
}

/** True unless an override has selected another release or mode than the file does. */
function runsAsWritten(choice: ClusterChoice): boolean {
  const { own, converted, kafka, overrides, seed, variant } = choice;
  if (!overrides.some(({ key }) => /^(mode|kafka(\.version|\.from)?)$/.test(key))) return true;
  const isImplied = withImpliedRelease(own, [], seed, variant).length > 0;
  const written = own["kafka"] ?? (isImplied ? NEWEST_KAFKA : DEFAULT_KAFKA).name;
  const { version, from } = isFields(written) ? written : { version: written, from: undefined };
  const isSameRelease =
    findRelease(String(version))?.name === (kafka?.release ?? DEFAULT_KAFKA).name &&
    (from === undefined ? undefined : findRelease(String(from))?.name) === kafka?.from?.name;
  if (!isSameRelease || isPick(own["mode"])) return false;
  const draw = { streams: new RandomStreams(seed), drawn: [] };
  const alone = inItsMode(own, modeOfRelease(kafka, null), variant, draw);
  return hasControllers(alone) === hasControllers(converted);
}

function hasControllers({ cluster }: Fields): boolean {
  return isFields(cluster) && cluster["controllers"] !== undefined;
}
