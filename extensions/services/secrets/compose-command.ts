/** Reads the command of a Compose service, for the inference and for references to its arguments. */
import type { ComposeDefinition } from "../../settings-files/containers/compose-file.ts";
import type { NamedValue } from "./named-values.ts";

/** Splits a command as Compose does, which knows quotes but no other syntax of a shell. */
export function splitCommand(text: string): string[] {
  const quoted = /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/gs;
  const words = text.match(new RegExp(`(?:${quoted.source}|\\S)+`, "gs")) ?? [];
  return words.map((word) =>
    word.replace(
      quoted,
      (_, double, single, escaped) => double?.replace(/\\(["\\])/g, "$1") ?? single ?? escaped,
    ),
  );
}

/** Returns undefined if the service does not have the field. */
export function commandIn(
  service: ComposeDefinition,
  field: "entrypoint" | "command",
): string[] | undefined {
  const { items, text } = service.field(field) ?? {};
  if (items !== undefined) return items.map((item) => service.expand(item.text));
  return text === undefined ? undefined : splitCommand(service.expand(text));
}

/** Names each word by its position, as in `command.3`, and each word of a script as in `command.3.2`. */
export function argumentsOf(service: ComposeDefinition): NamedValue[] {
  return (["entrypoint", "command"] as const).flatMap((field) =>
    (commandIn(service, field) ?? []).flatMap((value, i) => {
      const name = `${field}.${i + 1}`;
      const inner = /\s/.test(value) ? splitCommand(value) : [];
      return [
        { name, value, nth: 1 },
        ...inner.map((word, j) => ({
          name: `${name}.${j + 1}`,
          value: word.replace(/;$/, ""),
          nth: 1,
        })),
      ];
    }),
  );
}
