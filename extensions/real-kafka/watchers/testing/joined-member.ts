/** The records of a real consumer group with one member. */

export const PATTERN = "^(orders|payments)$";
/** What Kafka 4.4.0 wrote when member m subscribed to PATTERN and entered epoch 2. */
export const JOINED = [
  [
    "\0\x05\0\x01g\0\x01m",
    "000000000363380b2f31302e302e302e313401145e286f72646572737c7061796d656e74732924000005dc0672616e676501000100",
  ],
  ["\0\x03\0\x01g", "00000000000200"],
  ["\0\x06\0\x01g", "0000000000020100080000019b76daa960"],
  ["\0\x08\0\x01g\0\x01m", "0000000000020000000000010100"],
].map(([key, hex]) => ({ key, value: Buffer.from(hex, "hex").toString("latin1") }));
