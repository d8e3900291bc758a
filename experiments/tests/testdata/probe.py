#!/usr/bin/env python3
"""An echo node that tells a peer all that it can observe: its clocks and the size of its file."""
import json
import os
import sys
import time

me = ""


def send(dest: str, body: dict[str, object]) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "init":
        me = body["node_id"]
        send(message["src"], {"type": "init_ok", "in_reply_to": body["msg_id"]})
    elif body["type"] == "echo":
        with open("log", "a") as log:
            log.write("x")
        seen = [time.time(), time.monotonic(), os.path.getsize("log")]
        send("n1" if me == "n0" else "n0", {"type": "seen", "values": seen})
        send(message["src"], {"type": "echo_ok", "in_reply_to": body["msg_id"], "echo": body["echo"]})
