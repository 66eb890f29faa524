/** The settings of a scenario, read without the summary that the checks use. */
import { PRODUCER_DEFAULTS } from "../../src/model/clients/config.ts";
import { brokerConfigs } from "../../src/scenario/facts.ts";
import type { Scenario } from "../../src/scenario/scenario.ts";
import { topicOf } from "../recount/facts.ts";

type Settings = { readonly [key: string]: unknown };

/** Every value that a broker has for a setting at some time. */
export function brokerValues(scenario: Scenario, key: string): string[] {
  return brokerConfigs(scenario).map((config) => String((config as object as Settings)[key]));
}

/** Every value that a partition or topic has for a setting at some time. */
export function topicValues(
  scenario: Scenario,
  log: string,
  key: string,
  brokerKey: string = key,
): string[] {
  const name = topicOf(log);
  const own: unknown[] = [
    (scenario.topics.find((topic) => topic.name === name)?.config as Settings | undefined)?.[key],
  ];
  for (const action of scenario.admin) {
    if (action["create-topic"] === name) own.push((action.config as Settings | undefined)?.[key]);
    if (action["delete-topic"] === name) own.push(undefined);
    if (action.configure !== name) continue;
    if (action.unset?.includes(key)) own.push(undefined);
    if (key in (action.set ?? {})) own.push((action.set as Settings)[key]);
  }
  return own.flatMap((value) =>
    value === undefined ? brokerValues(scenario, brokerKey) : String(value),
  );
}

/** A setting of the producer with a name such as `p2`. */
export function producerValue(
  { producers, transfers }: Scenario,
  name: string,
  key: string,
): string {
  const configs = producers.flatMap(({ count, config }) => Array<object>(count).fill(config));
  const own = name.startsWith("t") ? transfers?.config : configs[Number(name.slice(1)) - 1];
  const settings: Settings = { ...PRODUCER_DEFAULTS, ...own };
  return String(settings[key]);
}
