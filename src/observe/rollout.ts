/** The events of a migration or an upgrade. Only real Kafka has them. */

export const MIGRATION_ZNODE = "/migration";

export type RolloutEvent =
  /** `names` has the step's number, and its name if it has one. */
  | { readonly kind: "RolloutStepStarted"; readonly names: readonly string[] }
  | { readonly kind: "RolloutEnded" }
  /** A step begins to shut a server down, in order to restart or retire it. */
  | { readonly kind: "RolloutStopsServer"; readonly server: string }
  /** A process of a KRaft controller has started on a release such as `3.9.2`. */
  | { readonly kind: "ControllerDeployed"; readonly controller: number; readonly release: string }
  | { readonly kind: "ControllerRegistrationTimedOut"; readonly controller: number }
  /** A KRaft controller has read /migration. */
  | { readonly kind: "MigrationStateRead" }
  /** A KRaft controller has learned that its ZooKeeper session has expired. */
  | { readonly kind: "MigrationSessionExpired"; readonly controller: number }
  | MigrationWriteFailed;

/** A controller's write of /migration, which expected this version, was rejected or was its connection's last. */
export interface MigrationWriteFailed {
  readonly kind: "MigrationWriteFailed";
  readonly controller: number;
  readonly version: number;
  readonly reason: "connection-loss" | "bad-version";
}
