/** Finds where a file's release would have behaved worse than the later one that is simulated in its place. */
import { effectsOf, KINDS } from "../../../faults/plan.ts";
import type { BrokerConfig } from "../../../model/kafka/config.ts";
import { pauses } from "../../../observe/declared-effects.ts";
import { findRelease, releaseOfScenario } from "../../../scenario/cluster/kafka-release.ts";
import { brokerConfigs } from "../../../scenario/facts.ts";
import type { Aspect } from "../../../scenario/requirement.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { type SettingNote, warningNote } from "../../../scenario/settings/read-settings.ts";
import type { Course } from "./course.ts";

type Input = { readonly scenario: Scenario; readonly notes?: readonly SettingNote[] | undefined };

const MIN_ISR = "min.insync.replicas";
const UNCLEAN = "unclean.leader.election.enable";

/** Needs no trial, so a search has it too. */
export function uncappedMinimumNotes(input: Input): SettingNote[] {
  return notesOn(input, "feature.effectiveMinIsrCapped", () => {
    const topic = topicBelowMinimum(input.scenario);
    return (
      topic !== undefined &&
      `rejects writes with acks=all to ${topic}, which has fewer replicas than its minimum ISR`
    );
  });
}

export function namedReleaseNotes(course: Course): SettingNote[] {
  return [
    ...notesOn(
      course,
      "feature.hwGatedByMinIsr",
      () =>
        mayLoseExposedRecords(course) &&
        `lets consumers read what fewer than ${MIN_ISR} replicas have`,
      ["loss", "skip", "reprocessed"],
    ),
    ...notesOn(
      course,
      "feature.verifiesTransactions",
      () =>
        mayDelayTransactions(course) &&
        "accepts a record that arrives after its transaction has ended",
    ),
  ];
}

/** `difference` says what the named release does without the feature, or is false if that cannot matter. */
function notesOn(
  { scenario, notes = [] }: Input,
  feature: keyof BrokerConfig,
  difference: () => string | false,
  bearsOn?: readonly Aspect[],
): SettingNote[] {
  const named = notes.find(
    ({ namedRelease }) => namedRelease && findRelease(namedRelease)?.broker[feature] === false,
  )?.namedRelease;
  if (named === undefined || !brokerConfigs(scenario).some((config) => config[feature])) return [];
  const behavior = difference();
  if (behavior === false) return [];
  const { name } = releaseOfScenario(scenario);
  const remedy = `Add --set ${feature}=false to give the model that behavior, or --kafka ${name} to test that release instead`;
  const text = `Kafka ${named} ${behavior}, but it is simulated as ${name}, which does not`;
  return [warningNote("version", text, { remedy, ...(bearsOn && { bearsOn }) })];
}

function topicBelowMinimum(scenario: Scenario): string | undefined {
  const { topics, consumers, transfers, streams, apps } = scenario;
  const hasTransactions = (transfers ?? streams ?? apps[0]) !== undefined;
  const hasGroups = hasTransactions || consumers.some(({ group }) => group !== undefined);
  return brokerConfigs(scenario).flatMap((broker) => [
    ...topics.flatMap(({ name, replicationFactor, config }) =>
      Number(config[MIN_ISR] ?? broker[MIN_ISR]) > replicationFactor ? name : [],
    ),
    ...(hasGroups && broker[MIN_ISR] > broker["offsets.topic.replication.factor"]
      ? ["__consumer_offsets"]
      : []),
    ...(hasTransactions &&
    broker["transaction.state.log.min.isr"] > broker["transaction.state.log.replication.factor"]
      ? ["__transaction_state"]
      : []),
  ])[0];
}

/** Such records are lost only if the last replicas in sync fail, and do not return with their data. */
function mayLoseExposedRecords({ scenario, applied, outcome }: Course): boolean {
  const { consumers, apps, transfers, streams, topics } = scenario;
  if ((consumers[0] ?? apps[0] ?? transfers ?? streams) === undefined) return false;
  const configs = [...brokerConfigs(scenario), ...topics.map(({ config }) => config)];
  const isUnclean = configs.some((config) => String(config[UNCLEAN]) === "true");
  if (!isUnclean && !applied.some(({ kind }) => KINDS[kind].losesData)) return false;
  const { health: reported, actualHealth: health = reported } = outcome();
  return health === undefined || (health.offline > 0 && health.underMinIsr > 0);
}

function mayDelayTransactions({ scenario: { transfers, streams }, applied }: Course): boolean {
  return (
    (transfers ?? streams) !== undefined &&
    applied.some(({ fault }) => effectsOf(fault).link !== undefined || pauses(effectsOf(fault)))
  );
}
