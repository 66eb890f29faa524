/** Formats commands for buttons and the timeline. */
import type { Action, Frame, Scene } from "../engine/tape.ts";
import { type Facts, fill, type Texts } from "../texts/texts.ts";
import { InputError } from "./problem.ts";
import { PRODUCER, TOPIC } from "./settings.ts";

/** Formats `b2` as "broker 2", or as "2" in short form. */
function named(texts: Texts, who: string, short: boolean): string {
  const machines = who.split(/[ ,]/);
  const ids = machines.filter((one) => /^b\d/.test(one)).map((one) => Number(one.slice(1)));
  if (short || ids.length < machines.length)
    return machines.map((one) => one.replace(/^b(?=\d)/, "")).join(", ");
  return fill(texts, "{ids}", { ids });
}

/** Returns the command itself if no text says all that it does. */
export function actWords(texts: Texts, command: string, short = false): string {
  const [verb = "", ...rest] = command
    .split(/ +/)
    .filter((word) => !/^(within|for|partition)=/.test(word));
  const [first = "", second = "", third = ""] = rest;
  const say = (key: string, facts: Facts = {}): string => {
    const template = texts.acts[key];
    return template === undefined ? command : fill(texts, template, facts);
  };
  const value = named(texts, first, short);
  switch (verb) {
    case "send":
      return say(verb, { value: rest.slice(2).join(", ") });
    case "partitions":
      return first === TOPIC ? say(verb, { count: Number(second) }) : command;
    case "cut":
      if (rest.length === 1) return say(verb, { value });
      return rest.length === 3
        ? say("cutFrom", { value, others: named(texts, third, short) })
        : command;
    case "heal":
      return say(first === "" ? verb : "reconnect", { value });
    case "drop": {
      const count = /\btimes=(\d+)/.exec(command)?.[1];
      const which = rest.filter((word) => !word.startsWith("times=")).join(" ");
      return say(count === undefined ? "dropAll" : verb, { value: which, count });
    }
    case "member":
      return say(verb, { value: first });
    case "transaction":
      return say(second);
    case "alter":
      return say(verb, { value: rest.slice(1).join(" ") });
    case "reassign":
      return second === "cancel" ? command : say(verb, { value: first, others: second });
    default:
      return say(verb, { value: named(texts, rest.join(" "), short) });
  }
}

/** Returns the next letter not yet used as a record value. */
function nextValue({ records }: Frame): string {
  const codes = records
    .map(({ word }) => word.slice(word.indexOf(":") + 1))
    .filter((value) => /^[a-z]$/.test(value))
    .map((value) => value.charCodeAt(0));
  const next = Math.max(96, ...codes) + 1;
  return next <= 122 ? String.fromCharCode(next) : `r${records.length}`;
}

/** Returns the command that sends a new record. `key` is null if there is only one partition. */
export function sendCommand(frame: Frame, key: string | null): string {
  const start = `send ${PRODUCER} ${TOPIC}`;
  const value = nextValue(frame);
  if (key === null) return `${start} ${value}`;
  return key === "" ? `${start} ${value} partition=any` : `${start} ${key}:${value}`;
}

export const SECOND = 1_000_000;
/** The latest time that an action or a link may have. */
export const MOST_SECONDS = 86_400;

/** Formats an action as a line of editable text. */
export function actionText([at, command]: Action): string {
  return `${at / SECOND} ${command}`;
}

/** Parses actions, one per line. Throws an InputError that quotes the first invalid line. */
export function readActions(text: string): Action[] {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const actions = lines.map((line): Action => {
    const match = /^\s*(\d+(?:\.\d+)?)\s*s?\s+(\S.*?)\s*$/.exec(line);
    if (match === null || Number(match[1]) > MOST_SECONDS)
      throw new InputError({ kind: "line", command: line.trim() });
    return [Math.round(Number(match[1]) * SECOND), match[2] as string];
  });
  return actions.sort(([a], [b]) => a - b);
}

/** Formats the run as a story for `trial stories`. */
export function storyText(
  title: string,
  scene: Scene,
  actions: readonly Action[],
  now: number,
): string {
  let at = 0;
  const steps = actions.flatMap(([time, command]) => {
    const passed = time - at;
    at = time;
    return [...(passed > 0 ? [`run ${passed}us`] : []), command];
  });
  const rest = now > at ? [`run ${Math.round(now - at)}us`] : [];
  const look = [`show log ${TOPIC}`, `show state ${TOPIC}`];
  return `${title}\n\n${scene.join("\n")}\n----\n\n${[...steps, ...rest, ...look].join("\n")}\n----\n`;
}
