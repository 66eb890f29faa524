/**
 * An application's host names. Each name that it looks up gets an address, which then works like
 * the name.
 */
import { isIP } from "node:net";

const FIRST = "10.77.";

export class HostNames {
  readonly #names: string[] = [];

  addressOf(name: string): string {
    if (isIP(name) !== 0) return name;
    if (name === "localhost") return "127.0.0.1";
    let place = this.#names.indexOf(name);
    if (place < 0) place = this.#names.push(name) - 1;
    return `${FIRST}${place >> 8}.${(place & 255) + 1}`;
  }

  nameOf(address: string): string {
    if (!address.startsWith(FIRST)) return address;
    const [high = 0, low = 0] = address.slice(FIRST.length).split(".").map(Number);
    return this.#names[(high << 8) + low - 1] ?? address;
  }
}
