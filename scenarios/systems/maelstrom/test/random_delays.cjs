// A store of one node, which answers after a random time. Only with a fixed Math.random does a seed repeat.
/* eslint-disable @typescript-eslint/no-require-imports -- the loading of an ES module does not repeat */
const { stdin, stdout } = require("node:process");
const { createInterface } = require("node:readline");
const { setTimeout } = require("node:timers");

const store = new Map();

function answer({ type, key, value, from, to }) {
  if (type === "init") return { type: "init_ok" };
  if (type !== "write" && !store.has(key)) return { type: "error", code: 20 };
  if (type === "read") return { type: "read_ok", value: store.get(key) };
  if (type === "cas" && store.get(key) !== from) return { type: "error", code: 22 };
  store.set(key, type === "cas" ? to : value);
  return { type: `${type}_ok` };
}

createInterface({ input: stdin }).on("line", (line) => {
  const { src, dest, body } = JSON.parse(line);
  const reply = { src: dest, dest: src, body: { ...answer(body), in_reply_to: body.msg_id } };
  setTimeout(() => stdout.write(`${JSON.stringify(reply)}\n`), Math.random() * 50);
});
