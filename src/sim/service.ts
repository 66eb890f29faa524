/** What the network needs to know about messages. */

/** A protocol between nodes. It provides the name, size and digest of each message. */
export interface Service<M> {
  readonly name: string;
  /** Returns a short type name, such as `Fetch.request`. */
  typeOf(message: M): string;
  /** Returns the size on the wire, which matters to windows and to limited rates. */
  sizeOf(message: M): number;
  /** Returns further bytes that the receiver discards. They count only against a node's rate and a window. */
  paddingOf?(message: M): number;
  /** Returns an int32 digest for the fingerprint. It must cover every field that matters. */
  digest(message: M): number;
}
