/** The parsed contents of a file, before validation. */
export type Fields = { readonly [field: string]: unknown };

/** True for a map, as opposed to a list or scalar. */
export function isFields(value: unknown): value is Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
