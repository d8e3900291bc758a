#!/usr/bin/env python3
"""A broadcast node with a thread for each message. The argument no-retry or one-hop plants a bug."""
from __future__ import annotations

import itertools
import json
import sys
import threading
from typing import Any

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
lock = threading.Lock()  # guards values and standard output
values: set[int] = set()
neighbors: list[str] = []
acknowledged: dict[int, threading.Event] = {}
ids = itertools.count(1)


def send(src: str, dest: str, **body: Any) -> None:
    with lock:
        print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def forward(src: str, dest: str, value: int) -> None:
    msg_id = next(ids)
    done = acknowledged[msg_id] = threading.Event()
    while True:
        send(src, dest, type="broadcast", msg_id=msg_id, message=value)
        if done.wait(0.5) or BUG == "no-retry":
            break
    del acknowledged[msg_id]


def handle(src: str, me: str, body: dict[str, Any]) -> None:
    reply: dict[str, Any] = {}
    if body["type"] == "topology":
        neighbors[:] = body["topology"][me]
    elif body["type"] == "read":
        with lock:
            reply["messages"] = sorted(values)
    elif body["type"] == "broadcast":
        with lock:
            new = body["message"] not in values
            values.add(body["message"])
        if new and not (BUG == "one-hop" and src.startswith("n")):
            for neighbor in set(neighbors) - {src}:
                threading.Thread(target=forward, args=(me, neighbor, body["message"]), daemon=True).start()
    send(me, src, type=body["type"] + "_ok", in_reply_to=body["msg_id"], **reply)


for line in sys.stdin:
    message = json.loads(line)
    if "in_reply_to" not in message["body"]:
        threading.Thread(target=handle, args=(message["src"], message["dest"], message["body"])).start()
    elif event := acknowledged.get(message["body"]["in_reply_to"]):
        event.set()
