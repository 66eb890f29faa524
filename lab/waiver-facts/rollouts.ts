/** The facts of the waivers that only a rollout can open. */

import { saw, single, type WaiverFacts } from "./statement.ts";

export const ROLLOUT_FACTS = {
  "migration-write-unanswered": single(
    "{name} lost the response to its write of version {count} of /migration, and ZooKeeper rejected its retry at {at}",
    saw(
      "MigrationWriteFailed",
      (e, _s, t) =>
        e.reason === "bad-version" &&
        t.has(
          "MigrationWriteFailed",
          {},
          (lost) => lost.reason === "connection-loss" && lost.version === e.version,
        ),
    ),
  ),
  "controller-never-registers": single(
    "the registration of {name} timed out at {at}, and it has not registered since",
    saw("ControllerRegistrationTimedOut", (e, s) => e.machine === (s.name ?? e.machine)),
  ),
  "migration-event-dropped": single(
    "the ZooKeeper session of {name} expired at {at}, before it had handled <its election|a change>",
    saw("MigrationSessionExpired", (e, s) => e.machine === (s.name ?? e.machine)),
  ),
  "unfencing-rolled-back": single(
    "broker {broker} was unfenced during a copy of the metadata, which was aborted at {at}",
    saw("MetadataCommitted", ({ batches }) =>
      batches.some(({ records }) =>
        records.some((one) => one.type === "NoOp" && one.transaction === "abort"),
      ),
    ),
  ),
  "empty-migration-znode": single(
    "/migration was created without data at {at}",
    saw(
      "ZkApplied",
      ({ txn }) => txn.type === "create" && txn.path === "/migration" && txn.data === "",
    ),
  ),
  "epoch-ahead-after-revert": single(
    "the state of {log} had controller epoch {count} when ZooKeeper took over at {since}, in epoch {epoch}",
    saw("State", (e, s) => e.controllerEpoch > (s.epoch ?? 1)),
  ),
} satisfies { readonly [id: string]: WaiverFacts };
