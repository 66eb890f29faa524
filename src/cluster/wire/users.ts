/** Who may log in by SCRAM, as clients have set them: simulated brokers know of no users. */

/** What a broker keeps in place of a password. */
export interface Credential {
  readonly iterations: number;
  readonly salt: Uint8Array;
  readonly saltedPassword: Uint8Array;
}

/** Mechanisms by their numbers in Kafka's protocol. */
export const SCRAM_MECHANISMS: { readonly [name: string]: number } = {
  "SCRAM-SHA-256": 1,
  "SCRAM-SHA-512": 2,
};

export class Credentials {
  readonly #users = new Map<string, Map<number, Credential>>();

  get names(): readonly string[] {
    return [...this.#users.keys()].sort();
  }

  /** By mechanism; undefined: there is no such user. */
  of(name: string): ReadonlyMap<number, Credential> | undefined {
    return this.#users.get(name);
  }

  set(name: string, mechanism: number, credential: Credential): void {
    const own = this.#users.get(name) ?? new Map<number, Credential>();
    this.#users.set(name, own.set(mechanism, credential));
  }

  /** Who has none left is no user any more. */
  delete(name: string, mechanism: number): void {
    const own = this.#users.get(name);
    own?.delete(mechanism);
    if (own?.size === 0) this.#users.delete(name);
  }
}
