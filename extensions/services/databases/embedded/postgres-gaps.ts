/** Detects statements that the embedded Postgres would get wrong, as all connections share a session. */

/** Errors that come from the engine's limits rather than from the statement. */
export const MISSING_FEATURE =
  /^extension ".*" is not available|could not (load library|access file)|prepared transactions are disabled|logical decoding requires/;

/** Features that no connection can use. */
const NEVER: readonly (readonly [RegExp, string])[] = [
  [/\bset_config\s*\((?:[^()]|\([^()]*\))*,\s*false\s*\)/i, "forgets set_config(..., false)"],
  [
    /\bpg_(terminate|cancel)_backend\b|\bpg_(stat_activity|locks)\b/i,
    "cannot show or end other sessions",
  ],
  [/\bsynchronous_commit\s*(=|to)\s*'?off/i, "ignores synchronous_commit"],
  [/\bpg_sleep\b/i, "cannot run other statements or timeouts during pg_sleep"],
  [/^\s*unlisten\s+[^*\s]/i, "ignores UNLISTEN"],
];

/** Features that belong to one session, and that other connections would see or disturb. */
const PER_SESSION: readonly (readonly [RegExp, string])[] = [
  [/\b(lastval|currval)\s*\(/i, "shares lastval() and currval() between connections"],
  [
    /\bcreate\s+(local\s+|global\s+)?temp(orary)?\s/i,
    "shares temporary tables between connections",
  ],
  [/\bwith\s+hold\b/i, "shares cursors between connections"],
  [
    /^\s*(prepare\s+(?!transaction)|deallocate\b|discard\s+all)/i,
    "shares prepared statements between connections",
  ],
];

const SESSION_LOCK = /pg_(try_)?advisory_lock/i;
const SESSION_UNLOCK = /pg_advisory_unlock/i;
const ANY_LOCK = /pg_(try_)?advisory_(xact_)?lock/i;

export class SessionFeatures {
  /** The number of session-level advisory locks that each session holds. */
  readonly #locks = new Map<number, number>();

  /** Describes what the engine gets wrong about this statement, or returns null. */
  gapOf(session: number, sql: string, hasOtherSessions: boolean): string | null {
    const isContended = [...this.#locks].some(([holder, count]) => holder !== session && count > 0);
    if (ANY_LOCK.test(sql) && isContended)
      return "does not keep connections apart with advisory locks";
    const held = this.#locks.get(session) ?? 0;
    if (SESSION_LOCK.test(sql)) this.#locks.set(session, held + 1);
    if (SESSION_UNLOCK.test(sql))
      this.#locks.set(session, /unlock_all/i.test(sql) ? 0 : Math.max(0, held - 1));
    const rules = hasOtherSessions ? [...NEVER, ...PER_SESSION] : NEVER;
    return rules.find(([pattern]) => pattern.test(sql))?.[1] ?? null;
  }

  closed(session: number): void {
    this.#locks.delete(session);
  }
}
