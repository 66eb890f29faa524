/** Words the parts of a campaign's title that say what its trials ran on. */
import { type RealKafka, ZOOKEEPER_ALONE } from "../../cluster/backend.ts";
import type { Override } from "../../scenario/overrides.ts";
import { isFitReal } from "../../scenario/real/fit.ts";
import { overrideArguments } from "../../ui/report/terminal/commands.ts";
import { changeOverrides } from "../request/real-option.ts";

/** `kafka` is null for the model. Some of the parts may be empty. */
export function describeServers(kafka: RealKafka | null): string[] {
  if (kafka === null) return [];
  const isAlone = kafka.real === ZOOKEEPER_ALONE;
  const changes = changeOverrides(kafka).filter(({ key }) => !isAlone || key !== "zookeeper");
  return [
    isAlone ? `real ZooKeeper ${kafka.zookeeper}` : `real Kafka ${kafka.real}`,
    overrideArguments(changes).join(" "),
    kafka.jvmStart === "cold" ? "cold JVMs" : "",
  ];
}

/** Leaves out what `--real` implies, and the release of Kafka if none ran. */
export function describeOverrides(overrides: readonly Override[], kafka: RealKafka | null): string {
  const isAlone = kafka?.real === ZOOKEEPER_ALONE;
  const shown = overrides.filter(
    (one) => !(kafka !== null && isFitReal(one)) && !(isAlone && one.key === "kafka"),
  );
  return overrideArguments(shown).join(" ");
}
