// Runs the MongoDB commands that services typically use and prints the results.
const { MongoClient } = require("mongodb");

async function main() {
  const client = new MongoClient("mongodb://mongo:27017/shop");
  const orders = client.db().collection("orders");
  const say = (what, ...words) => console.log(what, JSON.stringify(words));
  await orders.createIndex({ number: 1 }, { unique: true });
  const { insertedId } = await orders.insertOne({
    number: 1,
    at: new Date(0),
    lines: [{ sku: "a" }],
  });
  say("twice", await orders.insertOne({ number: 1 }).catch(({ code }) => code));
  const found = await orders.findOne({ _id: insertedId, "lines.sku": "a" });
  say("found", found._id.equals(insertedId), found.at);
  const change = { $inc: { count: 1 }, $setOnInsert: { first: true } };
  for (const _ of [1, 2]) await orders.updateOne({ number: 2 }, change, { upsert: true });
  const without = { projection: { _id: 0 }, returnDocument: "after" };
  say("updated", await orders.findOneAndUpdate({ number: 2 }, { $push: { tags: "new" } }, without));
  const session = client.startSession();
  const fails = async () => {
    await orders.insertOne({ number: 3 }, { session });
    throw new Error("changed its mind");
  };
  say("aborted", await session.withTransaction(fails).catch(({ message }) => message));
  say(
    "left",
    await orders.aggregate([{ $group: { _id: null, sum: { $sum: "$number" } } }]).toArray(),
  );
  process.exit(0);
}

main();
