/** Finds ZooKeeper's settings in the variables of its images and in the values of its charts. */
import type { Entry } from "./text/properties.ts";
import { RELEVANT_SETTINGS } from "./zookeeper-config.ts";

/** ZooKeeper reads these only from its file. */
const ONLY_IN_FILE = /^(tickTime|\w+Limit|m..SessionTimeout|electionAlg|localSessions\w+)$/;

/** Returns the settings that the variables write to `zoo.cfg`, under ZooKeeper's names. */
export function settingsInVariables(variables: readonly Entry[]): Entry[] {
  const squashed = (name: string): string => name.toLowerCase().replace(/[._]/g, "");
  return variables.flatMap((variable) => {
    const { value, line } = variable;
    const own = squashed(variable.name.replace(/^ZOO(KEEPER)?_(CFG_)?/, ""));
    if (variable.name === "ZOO_CFG_EXTRA") return matchesIn(variable, /([^\s=]+)=(\S*)/g);
    if (/^ZOOKEEPER_(GROUPS|WEIGHTS)$/.test(variable.name) && value !== "")
      return value
        .split(";")
        .map((item, i) => ({ name: `${own.slice(0, -1)}.${i + 1}`, value: item, line }));
    const name = RELEVANT_SETTINGS.find((known) => squashed(known) === own);
    return name === undefined ? [] : { ...variable, name };
  });
}

/** Returns the settings in JVM flags such as `-Dzookeeper.forceSync=no`. They apply beside any file. */
export function systemPropertiesIn(variables: readonly Entry[]): Entry[] {
  return variables
    .flatMap((variable) => matchesIn(variable, /-Dzookeeper\.([\w.]+)=([^\s"']*)/g))
    .filter(({ name }) => RELEVANT_SETTINGS.includes(name) && !ONLY_IN_FILE.test(name));
}

function matchesIn({ value: text, line }: Entry, assignment: RegExp): Entry[] {
  return [...text.matchAll(assignment)].map(([, name = "", value = ""]) => ({ name, value, line }));
}
