/** What bit rot does to the files of real Kafka. The model stores no lengths and no metadata files. */

export type CorruptionStep =
  /** `log` is the name of the log's folder, such as `orders-0`. */
  | { readonly kind: "BatchLengthCorrupted"; readonly log: string }
  | { readonly kind: "MetadataLogCorrupted" }
  /** The node's metadata loader has failed to read or apply a batch. */
  | { readonly kind: "MetadataLoadFailed" };
