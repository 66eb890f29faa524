/** Words the core's statements and the page's problems. It chooses a text, and decides nothing else. */
import type { CommandOutcome } from "../../../stories/status/command-tracker.ts";
import type { Frame } from "../engine/tape.ts";
import type { Problem } from "../state/problem.ts";
import { fill, type Texts } from "./texts.ts";

/** A longer list of records is cut short. */
const MOST_NAMED = 6;

/** Returns the status as a headline and an explanation. */
export function statusWords(texts: Texts, { status, settings }: Frame): [string, string] {
  const { ui, notes } = texts;
  const { kind, records = [], isPaused, isPartial, ...rest } = status.statement;
  const [headline = "", more = "", ofRecord] = texts.description[kind];
  const named = records.slice(0, MOST_NAMED).join(", ");
  const facts = {
    ...rest,
    value: records.length > MOST_NAMED ? `${named}, …` : named,
    state: isPaused ? notes.paused : notes.down,
    where: isPartial ? fill(texts, notes.where, rest) : "",
    quorum: settings.mode === "kraft" ? notes.controllers : ui.zookeeper,
    patience: settings.sessionTimeout,
  };
  // Only an obstacle to writes has a second headline, which names the record that it holds up.
  const isObstacle = ofRecord !== undefined;
  let explanation = more;
  if (isObstacle && !status.hasQuorum) explanation = notes.noQuorum;
  else if (isObstacle && status.lacksControllers) explanation = notes.noController;
  else if (isObstacle && settings.acks === "0") explanation = notes.noAcks;
  else if (kind === "no-quorum" && rest.count === 0) explanation = "";
  const title = isObstacle && records.length > 0 ? ofRecord : headline;
  return [fill(texts, title, facts), fill(texts, explanation, facts)];
}

/** Returns a command's mark on the timeline, given its label, and a sentence unless it is done. */
export function commandWords(texts: Texts, outcome: CommandOutcome, label = ""): [string, string] {
  if (outcome.state === "done") return [label, ""];
  const [mark = "", sentence = ""] = texts.commands[outcome.state];
  return [fill(texts, mark, { value: label }), fill(texts, sentence, { ...outcome })];
}

export function problemWords(texts: Texts, problem: Problem): string {
  return fill(texts, texts.problems[problem.kind], { ...problem });
}
