#!/usr/bin/env python3
"""A g-counter node on asyncio, which gossips each node's total. The argument overwrite or alone plants a bug."""
from __future__ import annotations

import asyncio
import json
import random
import sys
from typing import Any

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
totals: dict[str, int] = {}


def send(src: str, dest: str, **body: Any) -> None:
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


async def gossip(me: str, peer: str) -> None:
    while BUG != "alone":
        await asyncio.sleep(random.uniform(0.2, 0.6))
        send(me, peer, type="gossip", totals=totals)


async def main() -> None:
    reader = asyncio.StreamReader()
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    tasks: list[asyncio.Task[None]] = []
    async for line in reader:
        message = json.loads(line)
        me, body, reply = message["dest"], message["body"], {}
        if body["type"] == "gossip":
            for node, total in body["totals"].items():
                totals[node] = total if BUG == "overwrite" else max(total, totals.get(node, 0))
            continue
        if body["type"] == "init":
            tasks += [asyncio.create_task(gossip(me, peer)) for peer in body["node_ids"] if peer != me]
        elif body["type"] == "add":
            totals[me] = totals.get(me, 0) + body["delta"]
        elif body["type"] == "read":
            reply["value"] = sum(totals.values())
        send(me, message["src"], type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)


asyncio.run(main())
