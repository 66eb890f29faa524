/** Failure files and journals of earlier releases have other names for two fields. */

/** Returns the stored value with `description` for `says`, and `observed` for `saw`. */
export function withRenamedFields<Stored>(stored: Stored): Stored {
  if (typeof stored !== "object" || stored === null || Array.isArray(stored)) return stored;
  const { says, saw, ...fields } = stored as { [name: string]: unknown };
  if (says !== undefined) fields["description"] ??= says;
  if (saw !== undefined) fields["observed"] ??= saw;
  return fields as Stored;
}
