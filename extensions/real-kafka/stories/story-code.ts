/** The software that a story's JVMs run: a Kafka release as trials install it, and the Java client. */
import { readdirSync } from "node:fs";
import type { KafkaVersion } from "../../../src/stories/versions.ts";
import {
  type InstallOptions,
  imageOf,
  installFiles,
} from "../../real-kafka/install/installation.ts";
import { compiledForRelease } from "../../real-kafka/install/java-sources.ts";
import { fetchKafka } from "../../real-kafka/install/kafka-jars.ts";
import { checkTools } from "../../real-kafka/install/required-tools.ts";
import type { Code, Installation } from "../../real-kafka/nodes/kafka-jvm.ts";

export interface StoryCode {
  readonly servers: Installation;
  /** The same jars and image, with the classes of real-kafka/java/client. */
  readonly client: Code;
  /** The ZooKeeper version, or null in KRaft mode. */
  readonly zooKeeper: string | null;
}

/** Throws CannotRunKafka or NoJava if something is missing. */
export async function installStoryCode(
  { release, mode }: KafkaVersion,
  options: InstallOptions,
): Promise<StoryCode> {
  checkTools();
  const servers = await installServers(release, options);
  const jars = await fetchKafka(release, options.say);
  const addedJar = compiledForRelease("story-client", ["client"], jars);
  const client = { ...servers, jars: `${servers.jars}:${addedJar}`, addedJar };
  const zooKeeper = readdirSync(jars).map((name) => /^zookeeper-(\d.*)\.jar$/.exec(name)?.[1]);
  return { servers, client, zooKeeper: (mode === "zookeeper" && zooKeeper.find(Boolean)) || null };
}

/** Cold JVMs get no class archive, which would take longer to create than a story runs. */
async function installServers(release: string, options: InstallOptions): Promise<Installation> {
  const files = await installFiles(release, options.say);
  if (options.start === "cold") return files;
  const image = await imageOf(files, options);
  return image === undefined ? files : { ...files, image };
}
