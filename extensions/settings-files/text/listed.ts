/** Shortens a list of names for a message. */

const NAMES_MAX = 5;

export function listed(names: readonly (string | number)[]): string {
  const more = names.length - NAMES_MAX;
  return names.slice(0, NAMES_MAX).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
