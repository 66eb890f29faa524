/** Formats commands for buttons and the timeline. */
import type { Action, Frame, Scene } from "../engine/tape.ts";
import { fill, type Texts } from "../texts/texts.ts";
import type { Course } from "./course.ts";
import { PRODUCER, TOPIC } from "./settings.ts";

/** Formats `b2` as "broker 2", or as "2" in short form. */
function named(texts: Texts, who: string, short: boolean): string {
  const machines = who.split(/[ ,]/);
  const ids = machines.filter((one) => /^b\d/.test(one)).map((one) => Number(one.slice(1)));
  if (short || ids.length < machines.length)
    return machines.map((one) => one.replace(/^b(?=\d)/, "")).join(", ");
  return fill(texts, "{ids}", { ids });
}

export function actWords(texts: Texts, command: string, short = false): string {
  const [verb = "", ...rest] = command
    .split(" ")
    .filter((word) => !/^(within|for|times|partition)=/.test(word));
  const template = texts.acts[verb];
  if (template === undefined) return command;
  const [first = "", second = ""] = rest;
  if (verb === "send") return fill(texts, template, { value: rest.slice(2).join(", ") });
  if (verb === "partitions") return fill(texts, template, { count: Number(second) });
  if (verb === "cut" || verb === "clog")
    return fill(texts, template, { value: named(texts, first, short) });
  if (verb === "member") return fill(texts, template, { value: first });
  if (verb === "transaction") return fill(texts, template, { value: second });
  if (verb === "alter") return fill(texts, template, { value: second });
  return fill(texts, template, { value: named(texts, rest.join(" "), short) });
}

/** Returns the next letter not yet used as a record value. */
export function nextValue(course: Course, t: number): string {
  const frame = course.frameAt(t);
  const words = [
    ...course.sentAt(t).map(({ word }) => word),
    ...(frame?.partitions ?? []).flatMap(({ replicas }) =>
      replicas.flatMap(({ log }) => log.map(([, word]) => word)),
    ),
  ];
  const codes = words
    .map((word) => word.slice(word.indexOf(":") + 1))
    .filter((value) => /^[a-z]$/.test(value))
    .map((value) => value.charCodeAt(0));
  const next = Math.max(96, ...codes) + 1;
  return next <= 122 ? String.fromCharCode(next) : `r${words.length}`;
}

export function sendCommand(frame: Frame, key: string, value: string): string {
  const record = key === "" ? value : `${key}:${value}`;
  const open = key === "" && frame.partitions.length > 1 ? " partition=any" : "";
  return `send ${PRODUCER} ${TOPIC} ${record}${open}`;
}

const SECOND = 1_000_000;

/** Formats actions as editable text, one per line. */
export function actionsText(actions: readonly Action[]): string {
  return actions.map(([at, command]) => `${at / SECOND} ${command}`).join("\n");
}

/** Parses actions. Throws an Error that quotes the first invalid line. */
export function readActions(text: string): Action[] {
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const actions = lines.map((line): Action => {
    const match = /^\s*(\d+(?:\.\d+)?)\s*s?\s+(\S.*?)\s*$/.exec(line);
    if (match === null) throw new Error(`"${line.trim()}": expected a line such as 1.5 kill b2`);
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
