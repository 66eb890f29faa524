/** The software that a story's JVMs run: a Kafka release, the Java helpers and the agent. */
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { installation as findAgent } from "../../apps/jvm/index.ts";
import {
  checkTools,
  type Installation,
  install,
  type Wanted,
} from "../../real-kafka/java-helpers.ts";
import type { Code } from "../../real-kafka/kafka-jvm.ts";
import { Keeper } from "../../real-kafka/keeper.ts";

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
  say: (text: string) => void,
): Promise<StoryCode> {
  checkTools();
  // Report a missing JDK or C compiler before the download.
  findAgent();
  const keeper = new Keeper(null);
  const installing = install(wanted, sources, keeper, say);
  const { kafka, zooKeeper, classPath, folder } = await installing.finally(() => keeper.close());
  const logging = join(folder, "log4j.properties");
  if (!existsSync(logging)) writeFileSync(logging, LOG4J);
  return {
    kafka,
    zooKeeper,
    jars: classPath,
    logging: [`-Dlog4j.configuration=file:${logging}`],
  };
}
