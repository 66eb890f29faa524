/** The logging configuration of real servers. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** Only warnings and errors are logged. error-log.ts reads the level and the logger's class. */
const LAYOUT = "%p %c{1} %m%n";

export function writeLogging(folder: string): void {
  writeFileSync(join(folder, "log4j.properties"), log4j());
  writeFileSync(join(folder, "log4j2.properties"), log4j2());
}

export function loggingOptions(folder: string): string[] {
  return [
    `-Dlog4j.configuration=file:${join(folder, "log4j.properties")}`,
    `-Dlog4j2.configurationFile=${join(folder, "log4j2.properties")}`,
  ];
}

export function log4j(): string {
  return (
    "log4j.rootLogger=WARN, out\nlog4j.appender.out=org.apache.log4j.ConsoleAppender\n" +
    "log4j.appender.out.layout=org.apache.log4j.PatternLayout\n" +
    `log4j.appender.out.layout.ConversionPattern=${LAYOUT}\n`
  );
}

export function log4j2(): string {
  return (
    "rootLogger.level=WARN\nrootLogger.appenderRef.out.ref=out\nappender.out.type=Console\nappender.out.name=out\n" +
    `appender.out.layout.type=PatternLayout\nappender.out.layout.pattern=${LAYOUT}\n`
  );
}
