"""A single node for every workload with state. Its arguments are the workload and a behavior.

The behavior "forgets" stores nothing, and "refuses" is correct but rejects a quarter of the requests.
"""

import json
import random
import sys
from typing import Any

Body = dict[str, Any]
WORKLOAD, BEHAVIOR = sys.argv[1:]
values: dict[Any, Any] = {}
committed: dict[str, int] = {}


def error(code: int) -> Body:
    return {"type": "error", "code": code}


def collection(request: Body) -> Body:
    added = values.setdefault("added", [])
    if request["type"] != "read":
        added.extend(request[key] for key in ("message", "element", "delta") if key in request)
        return {}
    return {"messages" if WORKLOAD == "broadcast" else "value": sum(added) if "counter" in WORKLOAD else added}


def register(request: Body) -> Body:
    key = request["key"]
    if request["type"] == "write":
        values[key] = request["value"]
        return {}
    if key not in values:
        return error(20)
    if request["type"] == "read":
        return {"value": values[key]}
    if values[key] != request["from"]:
        return error(22)
    values[key] = request["to"]
    return {}


def log(request: Body) -> Body:
    if request["type"] == "send":
        values.setdefault(request["key"], []).append(request["msg"])
        return {"offset": len(values[request["key"]]) - 1}
    if request["type"] == "poll":
        return {"msgs": {key: list(enumerate(values.get(key, [])))[first:first + 3] for key, first in request["offsets"].items()}}
    if request["type"] == "commit_offsets":
        committed.update(request["offsets"])
        return {}
    return {"offsets": {key: committed[key] for key in request["keys"] if key in committed}}


def transaction(request: Body) -> Body:
    for step in request["txn"]:
        kind, key, value = step
        if kind == "r":
            step[2] = values.get(key)
        else:
            values[key] = value if kind == "w" else [*values.get(key, []), value]
    return {"txn": request["txn"]}


def respond(request: Body) -> Body:
    if request["type"] in ("init", "topology"):
        return {}
    if BEHAVIOR == "refuses" and random.random() < 0.25:
        return error(11)
    if BEHAVIOR == "forgets":
        values.clear()
    handlers = {"lin-kv": register, "kafka": log, "txn-list-append": transaction, "txn-rw-register": transaction}
    return handlers.get(WORKLOAD, collection)(request)


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    response = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **respond(body)}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": response}), flush=True)
