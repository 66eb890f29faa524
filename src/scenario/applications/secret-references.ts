/**
 * References to values that must stay out of shared files. `{{secret .env#API_KEY}}` names a file and a
 * value in it, and `{{secret API_KEY}}` names a variable of the shell. `{{secret compose.yaml#shop/DB_URL}}`
 * names a variable as Compose passes it to a service.
 */

export interface SecretReference {
  /** Null for a variable of the shell. */
  readonly file: string | null;
  /** The Compose service whose environment has the variable. */
  readonly service?: string | undefined;
  readonly name: string;
  /** Counts from 1, for a file that gives the name several values. */
  readonly nth: number;
  /** The variables of `.env` that Compose puts into the value. Compose would take a missing one as empty. */
  readonly needs?: readonly string[] | undefined;
}

const REFERENCE =
  /\{\{\s*secret\s+(?:([^{}#]+)#(?:([\w.-]+)\/)?)?([^\s{}#]+?)(?::(\d+))?(?:\s+needs\s+([\w,]+))?\s*\}\}/g;

const CREDENTIAL_NAMES = [
  /secret|passw|passphrase|token$|credential|authorization|cookie|signature|jaas/i,
  /(^|[_.-])(pass|pwd|pw|auth|jwt|dsn|salt)$/i,
  /(api|access|private|license|subscription|signing|auth).?key/i,
  /[A-Z]_KEY$/,
];

/** True for the name of a variable, field or header whose value grants access. */
export function isCredentialName(name: string): boolean {
  return CREDENTIAL_NAMES.some((form) => form.test(name));
}

export function formatReference({ file, service, name, nth, needs = [] }: SecretReference): string {
  const variable = service === undefined ? name : `${service}/${name}`;
  const needed = needs.length === 0 ? "" : ` needs ${needs.join()}`;
  return `{{secret ${file === null ? "" : `${file}#`}${variable}${nth === 1 ? "" : `:${nth}`}${needed}}}`;
}

/** Replaces the references in every string of `value`. */
export function replaceReferences<T>(value: T, replace: (one: SecretReference) => string): T {
  if (typeof value === "string") {
    return value.replace(
      REFERENCE,
      (
        _,
        file: string | undefined,
        service: string | undefined,
        name: string,
        nth = "1",
        needs?: string,
      ) =>
        replace({ file: file ?? null, service, name, nth: Number(nth), needs: needs?.split(",") }),
    ) as T;
  }
  if (Array.isArray(value)) return value.map((one) => replaceReferences(one, replace)) as T;
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.entries(value).map(([key, one]) => [key, replaceReferences(one, replace)]);
  return Object.fromEntries(fields);
}

/** The parts of a scenario that may have references. */
interface Referring {
  readonly apps?: unknown;
  readonly http?: unknown;
}

export function referencesIn({ apps, http }: Referring): SecretReference[] {
  const found = new Map<string, SecretReference>();
  replaceReferences([apps, http], (one) => {
    found.set(formatReference(one), one);
    return "";
  });
  return [...found.values()];
}

/** Returns the scenario with `change` applied to the file of each reference. */
export function mapSecretFiles<T extends Referring>(
  scenario: T,
  change: (file: string) => string,
): T {
  const moved = (part: unknown): unknown =>
    replaceReferences(part, (one) =>
      formatReference({ ...one, file: one.file && change(one.file) }),
    );
  const { apps, http } = scenario;
  return {
    ...scenario,
    ...(apps === undefined ? {} : { apps: moved(apps) }),
    ...(http === undefined ? {} : { http: moved(http) }),
  };
}
