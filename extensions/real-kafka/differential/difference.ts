/** Describes and classifies a difference between the model and Kafka. */
import type { RandomStep, Setup } from "./subject.ts";

export interface SideOutput {
  readonly answer: string;
  readonly state: string;
}

export interface Difference {
  readonly setup: Setup;
  /** The step's index within its run. */
  readonly at: number;
  readonly step: RandomStep;
  /** The state before the step, which is the same on both sides. */
  readonly before: string;
  readonly model: SideOutput;
  readonly kafka: SideOutput;
  /** The names of the state fields that differ. */
  readonly fields: readonly string[];
}

/** Parses a state into fields keyed by owner and name, such as `a-0 isr`. */
function fieldsOf(state: string): Map<string, string> {
  const fields = new Map<string, string>();
  for (const part of state.split(" | ")) {
    const [owner = "", ...words] = part.split(" ");
    for (const word of words) {
      const at = word.indexOf("=");
      fields.set(`${owner} ${at < 0 ? word : word.slice(0, at)}`, word);
    }
  }
  return fields;
}

export function differingFields(model: string, kafka: string): string[] {
  const [ours, theirs] = [fieldsOf(model), fieldsOf(kafka)];
  const names = new Set<string>();
  for (const key of [...ours.keys(), ...theirs.keys()]) {
    if (ours.get(key) === theirs.get(key)) continue;
    const [owner = "", name = ""] = key.split(" ");
    names.add(/^\d+$/.test(name) ? owner : name);
  }
  return [...names].sort();
}

/** Differences are of the same kind if they have the same request, responses and differing fields. */
export function kindOf({ step, model, kafka, fields }: Difference): string {
  const plain = (text: string) => text.replaceAll(/\d+/g, "n");
  const fault = kafka.answer === "fault" ? ` ${kafka.state.slice(0, 80)}` : "";
  const answers = `${plain(model.answer)} / ${plain(kafka.answer)}${plain(fault)}`;
  return `${step.kind}: ${answers} [${fields.join(", ")}]`;
}
