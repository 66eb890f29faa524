/** Stores the SCRAM users that clients create. Simulated brokers have no concept of users. */

/** What a broker stores instead of a password. */
export interface Credential {
  readonly iterations: number;
  readonly salt: Uint8Array;
  readonly saltedPassword: Uint8Array;
}

/** SCRAM mechanisms and their numbers in the Kafka protocol. */
export const SCRAM_MECHANISMS: { readonly [name: string]: number } = {
  "SCRAM-SHA-256": 1,
  "SCRAM-SHA-512": 2,
};

export class Credentials {
  readonly #users = new Map<string, Map<number, Credential>>();

  get names(): readonly string[] {
    return [...this.#users.keys()].sort();
  }

  /** Returns the user's credentials by mechanism, or undefined for an unknown user. */
  of(name: string): ReadonlyMap<number, Credential> | undefined {
    return this.#users.get(name);
  }

  set(name: string, mechanism: number, credential: Credential): void {
    const own = this.#users.get(name) ?? new Map<number, Credential>();
    this.#users.set(name, own.set(mechanism, credential));
  }

  /** Deleting a user's last credential deletes the user. */
  delete(name: string, mechanism: number): void {
    const own = this.#users.get(name);
    own?.delete(mechanism);
    if (own?.size === 0) this.#users.delete(name);
  }
}
