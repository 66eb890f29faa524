/** The software that a story's JVMs run: a Kafka release, the Java helpers and the agent. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type InstallOptions,
  imageOf,
  installFiles,
} from "../../real-kafka/install/installation.ts";
import {
  checkTools,
  type Installation,
  install,
  type Wanted,
} from "../../real-kafka/install/java-helpers.ts";
import { Keeper } from "../../real-kafka/install/keeper.ts";
import { hasImages } from "../../real-kafka/install/releases.ts";
import type { Code } from "../../real-kafka/nodes/kafka-jvm.ts";
import { installation as findAgent } from "../../runtime/jvm/index.ts";

export type StoryCode = Code & Pick<Installation, "kafka" | "zooKeeper">;

const LOG4J = `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%p %c{1} %m%n
`;

/**
 * `sources` is the folder of the Java helpers. Throws CannotRunKafka or NoJava if something is
 * missing.
 */
export async function installStoryCode(
  wanted: Wanted,
  sources: string,
  options: InstallOptions,
): Promise<StoryCode> {
  checkTools();
  // Report a missing JDK or C compiler before the download.
  findAgent();
  const keeper = new Keeper(null);
  const installing = install(wanted, sources, keeper, options.say);
  const { kafka, zooKeeper, classPath, folder } = await installing.finally(() => keeper.close());
  const logging = join(folder, "log4j.properties");
  if (!existsSync(logging)) writeFileSync(logging, LOG4J);
  const code = {
    kafka,
    zooKeeper,
    jars: classPath,
    logging: [`-Dlog4j.configuration=file:${logging}`],
  };
  if (options.start === "cold") return code;
  if (!hasImages(kafka)) {
    options.say(`JVMs will start cold, because Kafka ${kafka} is too old for the warm-up`);
    return code;
  }
  // Stories share the image of trials, and add their helpers and logging to each restored process.
  const image = await imageOf(await installFiles(kafka, options.say), options);
  return image === undefined ? code : { ...code, image, addedJar: join(folder, "helpers.jar") };
}
