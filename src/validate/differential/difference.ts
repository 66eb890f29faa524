/** Where the model and Kafka part, and what kind of difference it is. */
import type { RandomStep, Setup } from "./subject.ts";

export interface Said {
  readonly answer: string;
  readonly state: string;
}

export interface Difference {
  readonly setup: Setup;
  /** Number of the step in its run. */
  readonly at: number;
  readonly step: RandomStep;
  /** The state before it, the same on both sides. */
  readonly before: string;
  readonly model: Said;
  readonly kafka: Said;
  /** What of the states is not the same: names of fields. */
  readonly fields: readonly string[];
}

/** By what it belongs to and its name: `a-0 isr`. */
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

/** Two of the same kind have the same request, the same answers, and the same fields that differ. */
export function kindOf({ step, model, kafka, fields }: Difference): string {
  const plain = (text: string) => text.replaceAll(/\d+/g, "n");
  const fault = kafka.answer === "fault" ? ` ${kafka.state.slice(0, 80)}` : "";
  const answers = `${plain(model.answer)} / ${plain(kafka.answer)}${plain(fault)}`;
  return `${step.kind}: ${answers} [${fields.join(", ")}]`;
}
