// Publishes events and then deletes them from the outbox. A crash in between publishes them again.
require("./shop.js").open(async (pool, send) => {
  const { rows } = await pool.query("select number, event from outbox order by number");
  if (rows.length === 0) return;
  await send(rows);
  await pool.query("delete from outbox where number = any($1)", [rows.map(({ number }) => number)]);
});
