/**
 * Edits a server's file for each mode, as Kafka 3.9's guide "ZooKeeper to KRaft Migration" describes. Any
 * other setting stays as it is written, for Kafka to accept or reject.
 */
import {
  ALLOW_EVERYONE,
  AUTHORIZER,
  idOf,
  PROTOCOL_VERSION,
  type Properties,
  SUPER_USERS,
} from "../../../src/scenario/rollout/files.ts";
import type { NodeMode } from "../../../src/scenario/rollout/schema.ts";
import { requireKeyStore, requiresCertificate } from "./credentials.ts";
import { EditedFile, MIGRATION_ENABLE, writtenMode, ZOOKEEPER_CONNECT } from "./edited-file.ts";
import {
  CONTROLLER_LISTENERS,
  INTER_BROKER_LISTENER,
  interBrokerListener,
  itemsOf,
  PROTOCOL_MAP,
  protocolOf,
} from "./listeners.ts";
import { addQuorum, type Quorum } from "./quorum.ts";

export const MIGRATION_PROTOCOL = "3.9";
export const ANONYMOUS = "User:ANONYMOUS";

const ACL_AUTHORIZER = "kafka.security.authorizer.AclAuthorizer";
const STANDARD_AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
const ENSEMBLE = "<zookeeper>:2181";
const OF_ZOOKEEPER = /^zookeeper\./;
const OF_QUORUM = /^controller\.(listener\.names|quorum\.(voters|bootstrap\.servers))$/;
const VERSIONS = /^(inter\.broker\.protocol|log\.message\.format)\.version$/;
const CONTROL_PLANE = /^control\.plane\.listener\.name$/;
const OF_ONE_BROKER = /^(broker\.(id|rack)|advertised\..*|early\.start\.listeners)$/;

/** `hasMigrated` is true if the broker has been in another mode. It keeps its ID when it reverts. */
export function brokerFile(
  original: Properties,
  mode: NodeMode,
  quorum: Quorum,
  hasMigrated = false,
): EditedFile {
  const written = writtenMode(original);
  const file = new EditedFile(original, written === mode);
  if (mode === "kraft") {
    if (written !== "kraft") leaveZooKeeper(file);
    if (idOf(file.properties) === undefined) file.set("node.id", "<id>");
    replaceUnsupported(file);
  } else {
    if (written === "kraft") leaveKRaft(file);
    file.setIfAbsent(ZOOKEEPER_CONNECT, ENSEMBLE);
    if (mode === "migration" || hasMigrated) pinId(file, written !== null);
  }
  if (mode !== "zookeeper") addQuorum(file, quorum);
  if (mode === "migration") {
    if (written !== "migration") {
      file.setIfAbsent(PROTOCOL_VERSION, MIGRATION_PROTOCOL);
      file.set(MIGRATION_ENABLE, "true");
    }
    if (itemsOf(file.properties[CONTROLLER_LISTENERS])[0] !== quorum.listener)
      file.set(CONTROLLER_LISTENERS, quorum.listener, "the controllers' listener has that name");
    file.mapListener(quorum.listener, quorum.protocol);
  }
  if (mode === "zookeeper" && (written === "migration" || written === "kraft")) {
    file.remove(OF_QUORUM);
    file.remove(/^zookeeper\.metadata\.migration\.enable$/);
  }
  return file;
}

/** `isWhole` is false for a part of a file, whose ID may well be in another part. */
function pinId(file: EditedFile, isWhole: boolean): void {
  const id = idOf(file.properties);
  if (id === undefined && !isWhole) file.set("broker.id", "<id>");
  else if (id === undefined || id === "-1") {
    file.set(
      "broker.id",
      "<id>",
      "a migrating broker cannot generate its ID. Copy it from the broker's meta.properties",
    );
    file.set(
      "broker.id.generation.enable",
      "false",
      "a generated ID is above reserved.broker.max.id",
    );
  }
}

function leaveZooKeeper(file: EditedFile): void {
  const id = idOf(file.properties) ?? "-1";
  file.set("process.roles", "broker");
  file.set("node.id", id === "-1" ? "<id>" : id);
  file.remove(/^broker\.id(\.generation\.enable)?$/);
  file.remove(OF_ZOOKEEPER);
  file.remove(VERSIONS);
}

function leaveKRaft(file: EditedFile): void {
  file.set("broker.id", idOf(file.properties) ?? "<id>");
  file.remove(/^(node\.id|process\.roles)$/);
  if (file.properties[AUTHORIZER] === STANDARD_AUTHORIZER) file.set(AUTHORIZER, ACL_AUTHORIZER);
}

function replaceUnsupported(file: EditedFile): void {
  file.remove(CONTROL_PLANE, "KRaft mode does not support it");
  if (file.properties[AUTHORIZER] === ACL_AUTHORIZER)
    file.set(AUTHORIZER, STANDARD_AUTHORIZER, "AclAuthorizer needs ZooKeeper");
}

/** `own` is null if the controllers have no file, and so start from a copy of the brokers'. */
export function controllerFile(
  own: Properties | null,
  broker: Properties,
  mode: NodeMode,
  quorum: Quorum,
): EditedFile {
  const isReady = own !== null && writtenMode(own) === mode;
  const file = new EditedFile(own ?? broker, isReady);
  const listeners = `${quorum.listener}://:${quorum.port}`;
  if (own === null) {
    file.remove(OF_ONE_BROKER);
    file.remove(VERSIONS);
    file.set("process.roles", "controller");
    file.set("node.id", quorum.firstId);
    file.set("listeners", listeners);
    file.mapListener(quorum.listener, quorum.protocol);
  }
  if (idOf(file.properties) === undefined) file.set("node.id", quorum.firstId);
  file.setIfAbsent("listeners", listeners);
  addQuorum(file, quorum);
  if (own !== null && quorum.protocol.endsWith("SSL")) requireKeyStore(file, quorum.listener);
  replaceUnsupported(file);
  admitControllers(file, quorum);
  if (mode === "migration") {
    if (!isReady) file.set(MIGRATION_ENABLE, "true");
    if (file.properties[PROTOCOL_VERSION]?.startsWith(MIGRATION_PROTOCOL) === false)
      file.remove(VERSIONS, "kafka-storage.sh would format the quorum with that old version");
    reachZooKeeper(file, broker);
    reachBrokers(file, broker, quorum);
  }
  return file;
}

/** Takes a controller's file out of migration mode. */
export function finalizedFile({ properties }: EditedFile): EditedFile {
  const file = new EditedFile(properties, false);
  file.remove(OF_ZOOKEEPER);
  return file;
}

function reachZooKeeper(file: EditedFile, broker: Properties): void {
  const connect = broker[ZOOKEEPER_CONNECT];
  const chrootOf = (value = ""): string => value.replace(/^[^/]*|\/$/g, "");
  file.setIfAbsent(ZOOKEEPER_CONNECT, connect ?? ENSEMBLE);
  if (connect !== undefined && chrootOf(connect) !== chrootOf(file.properties[ZOOKEEPER_CONNECT]))
    file.set(ZOOKEEPER_CONNECT, connect, "the controllers must use the brokers' chroot");
}

/** A migrating controller sends requests to the brokers that are still in ZooKeeper mode. */
function reachBrokers(file: EditedFile, broker: Properties, quorum: Quorum): void {
  const listener = interBrokerListener(broker);
  const protocol = protocolOf(broker, listener);
  if (writtenMode(broker) === null || protocol === undefined) return;
  const reason = `the controllers must reach the brokers on their listener ${listener}`;
  if (interBrokerListener(file.properties) !== listener) {
    file.remove(/^security\.inter\.broker\.protocol$/, reason);
    file.set(INTER_BROKER_LISTENER, listener, reason);
  }
  if (requiresCertificate(broker, listener)) requireKeyStore(file, listener);
  const hadMap = PROTOCOL_MAP in file.properties;
  file.mapListener(listener, protocol, reason);
  // Kafka maps the controllers' listener by itself only while there is no explicit map.
  if (!hadMap && PROTOCOL_MAP in file.properties)
    file.mapListener(quorum.listener, quorum.protocol, reason);
}

/** StandardAuthorizer loads its ACLs from the metadata log, which needs an elected leader. */
function admitControllers(file: EditedFile, { size, protocol }: Quorum): void {
  const { properties } = file;
  if (properties[AUTHORIZER] !== STANDARD_AUTHORIZER) return;
  if (size === 1 && allowsEveryone(properties)) return;
  const users = itemsOf(properties[SUPER_USERS], ";");
  const isAnonymous = protocol === "PLAINTEXT";
  if (isAnonymous ? users.includes(ANONYMOUS) : users.length > 0) return;
  const caution = isAnonymous
    ? ". On a PLAINTEXT listener, that admits anyone who can reach it"
    : "";
  file.set(
    SUPER_USERS,
    [...users, isAnonymous ? ANONYMOUS : "User:<servers>"].join(";"),
    `only super users can reach a controller before it has loaded the ACLs${caution}`,
  );
}

export function allowsEveryone(file: Properties): boolean {
  return file[ALLOW_EVERYONE]?.toLowerCase() === "true";
}
