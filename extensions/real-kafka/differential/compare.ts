/**
 * Differential testing of the model against Kafka's own classes with random steps. Downloads and
 * starts what it needs.
 */
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CannotRunKafka } from "../../../src/cluster/errors.ts";
import {
  brokerDefaultsOf,
  findRelease,
  type KafkaRelease,
} from "../../../src/scenario/cluster/kafka-release.ts";
import { compiledForRelease } from "../install/java-sources.ts";
import { fetchKafka } from "../install/kafka-jars.ts";
import { Keeper } from "../install/keeper.ts";
import { missingTools } from "../install/required-tools.ts";
import { type Comparing, type Outcome, RandomComparison } from "./comparison.ts";
import { KafkaSide } from "./kafka-side.ts";
import { SUBJECTS } from "./subjects.ts";

export interface RandomComparisonOptions extends Omit<Comparing, "config"> {
  /** The folder of the Java sources. */
  readonly helpers: string;
  readonly say: (text: string) => void;
  /** Receives a function that aborts the comparison. */
  readonly started?: (close: () => Promise<void>) => void;
}

/** Kafka's logs fsync constantly, so use a memory-backed folder if there is one. */
function scratchFolder(): string {
  try {
    return mkdtempSync("/dev/shm/kafka-trial-");
  } catch {
    return mkdtempSync(join(tmpdir(), "kafka-trial-"));
  }
}

/** Returns the sources of all subjects, because starting the compiler takes longer than compiling. */
function sourcesOf(release: string): string[] {
  const folders = SUBJECTS.flatMap(({ name, releases }) => {
    const own = releases[release];
    return own === undefined ? [] : [name, join(name, own)];
  });
  return [".", ...new Set(folders)];
}

/** Cached, because the check starts two JVMs. */
let missing: string[] | undefined;

/** Throws CannotRunKafka if a prerequisite is missing. Leaves no processes running. */
export async function compareByRandom(options: RandomComparisonOptions): Promise<Outcome> {
  missing ??= missingTools();
  if (missing.length > 0)
    throw new CannotRunKafka(`Kafka's classes need ${missing.join(", and ")}`);
  const { subject, release, helpers, say } = options;
  const scratch = scratchFolder();
  const keeper = new Keeper(scratch);
  options.started?.(() => keeper.close());
  try {
    const folders = sourcesOf(release).map((folder) => join(helpers, folder));
    const jars = await fetchKafka(release, say, keeper);
    const classPath = `${compiledForRelease("differential-test", folders, jars)}:${jars}/*`;
    const kafka = new KafkaSide(classPath, subject.main, scratch, keeper);
    const config = brokerDefaultsOf({ release: findRelease(release) as KafkaRelease, from: null });
    return await new RandomComparison({ ...options, config }, kafka).run();
  } finally {
    await keeper.close();
  }
}
