/** The forms in which a private text usually leaves an application. */
import { inspect } from "node:util";

/** A shorter piece of an encoding would also match by coincidence. */
const SHORTEST_FORM = 6;

/** Base64 encodes three bytes at a time, so a text has three forms, depending on what precedes it. */
function base64Forms(bytes: Buffer): string[] {
  return [0, 1, 2].flatMap((before) => {
    const whole = Buffer.concat([Buffer.alloc(before), bytes]).toString("base64");
    // The characters at the edges also depend on the neighboring bytes.
    const [from, to] = [Math.ceil((before * 4) / 3), Math.floor(((before + bytes.length) * 4) / 3)];
    return [whole.slice(from), whole.slice(from, to)];
  });
}

/** Libraries differ in how they escape a space, and in which marks they leave alone. */
function urlForms(text: string): string[] {
  const escapeMark = (mark: string): string => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`;
  const component = encodeURIComponent(text);
  const strict = [/[!'()*]/g, /[!'()~]/g].map((marks) => component.replace(marks, escapeMark));
  return [component, encodeURI(text), ...strict].flatMap((form) => [
    form,
    form.replaceAll("%20", "+"),
    form.replaceAll("%2F", "/"),
  ]);
}

/** Includes the text itself, and its bytes as a record holds them. */
export function encodingsOf(text: string): string[] {
  const bytes = Buffer.from(text);
  const base64 = base64Forms(bytes);
  const hex = bytes.toString("hex");
  const hexForms = [hex, hex.replace(/..(?!$)/g, "$& ")];
  const forms = [
    text,
    bytes.toString("latin1"),
    JSON.stringify(text).slice(1, -1),
    inspect(text, { breakLength: Number.POSITIVE_INFINITY }).slice(1, -1),
    ...urlForms(bytes.toString()),
    ...base64,
    ...base64.map((form) => form.replaceAll("+", "-").replaceAll("/", "_")),
    ...base64.map(encodeURIComponent),
    ...hexForms,
    ...hexForms.map((form) => form.toUpperCase()),
  ];
  return [...new Set(forms)].filter((form) => form.length >= SHORTEST_FORM);
}
