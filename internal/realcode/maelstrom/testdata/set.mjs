#!/usr/bin/env node
// A g-set node, which gossips its whole set. The argument replace or once plants a bug.
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const bug = process.argv[2];
let elements = new Set();

const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));

async function gossip(me, peer) {
  do {
    await sleep(200 + 400 * Math.random());
    send(me, peer, { type: 'gossip', elements: [...elements] });
  } while (bug !== 'once');
}

for await (const line of createInterface({ input: process.stdin })) {
  const { src, dest: me, body } = JSON.parse(line);
  if (body.type === 'gossip') {
    elements = new Set(bug === 'replace' ? body.elements : [...elements, ...body.elements]);
    continue;
  }
  if (body.type === 'init') body.node_ids.filter((peer) => peer !== me).forEach((peer) => gossip(me, peer));
  if (body.type === 'add') elements.add(body.element);
  send(me, src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, value: body.type === 'read' ? [...elements] : undefined });
}
