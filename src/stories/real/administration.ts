/** What an operator changes while a cluster runs: settings and registrations. */
import { BROKER_DEFAULTS, TOPIC_KEYS } from "../../model/kafka/config.ts";
import { errorName } from "../../protocol/errors.ts";
import type { Settings } from "../../real-kafka/broker-settings.ts";
import type { Answered } from "./requests.ts";
import type { Stage } from "./stage.ts";
import { NotHere, type Words } from "./words.ts";

const TOPIC_RESOURCE = 2;
const SET = 0;

export function alterCommand(stage: Stage, words: Words): string[] {
  const { cluster } = stage;
  const resourceName = words.word("a topic or a broker");
  if (stage.producers.has(resourceName)) throw new NotHere("a real producer keeps its settings");
  if (cluster.brokers.includes(resourceName)) {
    cluster.reconfigure(resourceName, words.configuration(BROKER_DEFAULTS) as Settings);
    return [];
  }
  words.option("within");
  const configs = Object.entries(words.configuration(TOPIC_KEYS)).map(([name, value]) => {
    return { name, configOperation: SET, value: String(value) };
  });
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configs }];
  const body = { resources, validateOnly: false };
  const answer = cluster.ask(stage.administrator(), "IncrementalAlterConfigs", 1, body);
  return outcome((answer as { responses: Answered[] } | null)?.responses[0], "done");
}

export function unregisterCommand(stage: Stage, words: Words): string[] {
  const brokerId = Number(words.word("a broker").slice(1));
  const answer = stage.cluster.ask(stage.administrator(), "UnregisterBroker", 0, { brokerId });
  return outcome(answer as Answered | null, "unregistered");
}

function outcome(answer: Answered | null | undefined, success: string): string[] {
  const code = answer?.errorCode;
  return [code === undefined ? "no answer" : code === 0 ? success : errorName(code)];
}
