/** The facts of the waivers that only a rollout can open. */

import { eachZnodeWrite } from "../../src/observe/state/znodes.ts";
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
  "version-behind-after-revert": single(
    "the state of {log} had version {from} when ZooKeeper took over at {since}, but partition epoch {to} in KRaft",
    saw("State", (e, s, t) => {
      const path = `/brokers/topics/${e.log?.replace(/-(\d+)$/, "/partitions/$1")}/state`;
      const revert = t.all("ControllerElected").find(({ order }) => order > e.order);
      let version = 0;
      for (const { txn, at } of t.all("ZkApplied")) {
        if (at > (s.since ?? revert?.at ?? Infinity)) break;
        eachZnodeWrite(txn, (write) => {
          if (write.path === path && "version" in write) version = write.version;
        });
      }
      return (
        version < e.partitionEpoch &&
        version === (s.from ?? version) &&
        e.partitionEpoch === (s.to ?? e.partitionEpoch)
      );
    }),
  ),
} satisfies { readonly [id: string]: WaiverFacts };
