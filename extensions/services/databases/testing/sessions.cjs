// Runs transactions concurrently with other writers, and a retried write, against MongoDB with a
// password.
const { Long, MongoClient } = require("mongodb");

async function main() {
  const client = new MongoClient("mongodb+srv://shop:secret@cluster0.db.example/shop");
  const stock = client.db().collection("stock");
  const show = async (what, filter = {}) =>
    console.log(what, JSON.stringify(await stock.find(filter).toArray()));
  const session = client.startSession();
  session.startTransaction();
  await stock.insertOne({ _id: "inside" }, { session });
  await stock.insertOne({ _id: "outside", n: 0 });
  await show("open");
  await session.abortTransaction();
  await show("aborted");
  let attempts = 0;
  await session.withTransaction(async () => {
    const { n } = await stock.findOne({}, { session });
    if (attempts++ === 0) await stock.updateOne({}, { $inc: { n: 1 } });
    await stock.updateOne({}, { $set: { n: n + 10 } }, { session });
  });
  await show(`${attempts} attempts`);
  const write = {
    update: "stock",
    updates: [{ q: {}, u: { $inc: { n: 100 } } }],
    txnNumber: Long.fromNumber(50),
  };
  for (const _ of [1, 2]) await client.db().command(write, { session });
  await show("retried", { _id: /^OUT/i });
  await stock.insertOne({ _id: "list", lines: [{ sku: "a" }, { sku: "b" }] });
  const change = { $set: { "lines.$.n": 1 }, $currentDate: { at: true } };
  const { lines, at } = await stock.findOneAndUpdate({ "lines.sku": "b" }, change, {
    returnDocument: "after",
  });
  console.log(JSON.stringify(lines), at.toISOString().slice(0, 16));
  process.exit(0);
}

main();
