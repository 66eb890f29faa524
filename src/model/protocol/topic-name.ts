/** Validates topic names in requests, scenarios and operations. */

const LONGEST = 249;
const LETTERS = /^[a-zA-Z0-9._-]+$/;

/** Returns the validation error, or null. */
export function illegalTopicName(name: string): string | null {
  if (name === "." || name === "..") return `Kafka does not allow a topic to be named "${name}"`;
  if (name.length > LONGEST) return `a topic name can have at most ${LONGEST} characters`;
  if (LETTERS.test(name)) return null;
  return "a topic name can contain only letters (a-z, A-Z), digits, dots, underscores and hyphens";
}
