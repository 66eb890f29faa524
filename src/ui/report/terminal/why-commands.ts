/** The commands that end the screen of `trial explain --why`. */

import type { Setting } from "../../../advice/remedies/change.ts";
import { isHelpful, isTradeOff, type Remedy } from "../../../advice/remedies/prevention.ts";
import type { Explanation } from "../../../advice/why.ts";
import { shellWord } from "../../../campaign/shell-word.ts";
import { type Override, settled } from "../../../scenario/overrides.ts";
import { orElse } from "../../../util/or-else.ts";
import { TRIAL_COMMAND } from "../../../util/trial-command.ts";
import {
  type Commands,
  commandFor,
  replayCommand,
  runCommand,
  type TrialName,
} from "./commands.ts";
import { bestFirst, waits } from "./remedy-rows.ts";

export interface WhyRequest {
  /** A scenario's trial, or the path of a failure file. */
  readonly trial: TrialName | string;
  /** The value of `--why`, or true if it had none. */
  readonly why: string | true;
  readonly budgetMs: number;
}

/** The factor by which an unfinished answer's budget is raised, and the least result. */
const MORE_TIME = { factor: 4, seconds: 60 };

const SECTIONS = {
  cluster: "cluster",
  zookeeper: "cluster",
  topics: "topics[*]",
  producer: "producers[*]",
  consumer: "consumers[*]",
} as const;
/** These are fields of a scenario, and not Kafka's settings. */
const FIELD = /^(brokers|zookeeper|controllers|voters|replicationFactor|replicas|static)$/;

export function whyCommands(found: Explanation, { trial, why, budgetMs }: WhyRequest): Commands {
  const explain = [
    typeof trial === "string"
      ? `${TRIAL_COMMAND} explain ${shellWord(trial)}`
      : commandFor("explain", { ...trial, fingerprint: undefined }),
    why === true ? "--why" : `--why ${shellWord(why)}`,
  ].join(" ");
  const [best] = bestFirst(found.remedies.filter((one) => isHelpful(one) || isTradeOff(one)));
  // A replay takes its faults from the recording.
  const overrides = best && !(typeof trial === "string" && waits(best)) && overridesOf(best);
  const seconds = Math.max(MORE_TIME.seconds, Math.ceil((MORE_TIME.factor * budgetMs) / 1000));
  const commands: Commands = [
    ...(overrides ? [["Try A", commandWith(trial, overrides)] as const] : []),
    ...(found.unfinished.length > 0
      ? [["Finish", `${explain} --budget ${seconds}s`] as const]
      : []),
  ];
  return commands.length > 0 ? commands : [["Details", `${explain} --verbose`]];
}

function commandWith(trial: WhyRequest["trial"], overrides: readonly Override[]): string {
  if (typeof trial === "string")
    return replayCommand(trial, { set: overrides.map(({ key, value }) => `${key}=${value}`) });
  const all = [...trial.overrides, ...overrides];
  return runCommand({ ...trial, overrides: all, fingerprint: undefined });
}

/** Undefined for a change that `--set` cannot make: another release, a throttle, or an unknown default. */
function overridesOf({ settings }: Remedy): Override[] | undefined {
  const isSettable = ({ setting, value, default: known }: Setting): boolean =>
    !/^kafka$|throttle/.test(setting) && (value !== "default" || known !== undefined);
  if (!settings.every(isSettable)) return undefined;
  return settings.flatMap(({ owner, setting, only, ...one }) => {
    const value = String(one.default ?? one.value);
    if (owner === "scenario")
      return only?.map((part) => ({ key: `${part}.${setting}`, value })) ?? { key: setting, value };
    return (only ?? [SECTIONS[owner]]).map((section) => {
      const map = owner === "zookeeper" ? "zookeeperConfig" : "config";
      const path = FIELD.test(setting) ? `${section}.${setting}` : `${section}.${map}.${setting}`;
      return { key: isBareNameFor(setting, path, value) ? setting : path, value };
    });
  });
}

function isBareNameFor(setting: string, path: string, value: string): boolean {
  const stepsOf = (key: string): string => settled({ key, value }).path.map(String).join();
  return orElse(() => stepsOf(setting) === stepsOf(path), false);
}
