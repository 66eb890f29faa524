// The topic that the application creates has records.
module.exports = ({ empty }) => require("node:assert").ok(empty.length > 0, "it is empty");
