/** The metadata decision points that all clients share. Variants override them. */

export const METADATA = {
  /** True if a lost metadata request is retried [CLI-4]. */
  asksAgainForMetadata: (): boolean => true,

  /** True if a new topic id means a recreated topic, whose leader epochs restart [CLI-4]. */
  knowsRecreated: (): boolean => true,
};

export type MetadataDecisions = typeof METADATA;
