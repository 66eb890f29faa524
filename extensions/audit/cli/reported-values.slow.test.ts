/** Tests that no value which Kafka's own definitions accept stops the audit of a running cluster. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { MIN_ISR, UNCLEAN } from "../../../src/advice/settings.ts";
import { isSimulated } from "../../../src/scenario/settings/names/spelling.ts";
import { fetchKafka } from "../../real-kafka/install/kafka-jars.ts";
import { Keeper } from "../../real-kafka/install/keeper.ts";
import { missingTools } from "../../real-kafka/install/required-tools.ts";
import { temporaryFolder } from "../../runtime/temporary-folder.ts";
import { requireRunnable } from "../audit.ts";
import { INCIDENTS } from "../incidents.ts";
import { systemIn } from "../testing/memory-disk.ts";
import { snapshotOf, topicOf } from "../testing/snapshots.ts";

async function legalValues() {
  const { path } = temporaryFolder("legal-values");
  const keeper = new Keeper(path);
  onTestFinished(() => keeper.close());
  const classes = ["-cp", `${await fetchKafka("4.4.0", () => {}, keeper)}/*:${path}`];
  const source = join(import.meta.dirname, "testing/LegalValues.java");
  execFileSync("javac", [
    "-J-XX:TieredStopAtLevel=1",
    "-Xlint:all,-path",
    "-Werror",
    "-proc:none",
    ...classes,
    "-d",
    path,
    source,
  ]);
  const out = execFileSync("java", [...classes, "LegalValues"], {
    encoding: "utf8",
    stdio: "pipe",
  });
  return [...new Set(out.match(/^(topic|broker) .*/gm))]
    .map((line) => line.split(" "))
    .filter(([owner, name]) => isSimulated(name, owner));
}

test.skipIf(missingTools().length > 0)(
  "each value is applied, or gets a warning with its topic",
  async () => {
    const values = await legalValues();
    expect(values).toContainEqual(["topic", "min.cleanable.dirty.ratio", "1.0E-4"]);
    const problems = values.flatMap(([owner, name, value]) => {
      const own = (wanted) => (owner === wanted ? { [name]: value } : {});
      const config = { [MIN_ISR]: "2", [UNCLEAN]: "false", ...own("broker") };
      const brokers = [1, 2, 3].map((id) => ({ id, rack: null, config }));
      try {
        const system = systemIn({
          text: snapshotOf("", [topicOf("rare", "123", own("topic"))], { brokers }),
        });
        requireRunnable(system, INCIDENTS, "text");
        const isNamed = system.notes.some(
          ({ warning }) => warning?.includes("rare") && warning.includes(name),
        );
        return owner === "broker" || isNamed || name in system.topics[0].config
          ? []
          : `${name}=${value} is dropped`;
      } catch (error) {
        return `${name}=${value}: ${error.message}`;
      }
    });
    expect(problems).toEqual([]);
  },
);
