#!/usr/bin/env python3
"""A lin-kv node that forwards each request to the lin-kv service under its client's name, as Maelstrom's Raft demos
forward to their leader. Maelstrom's service answers the message's src, so the client gets the reply.
Run: nines run --maelstrom ./forward-to-service.py"""
import json, sys

for line in sys.stdin:
    m = json.loads(line)
    if m["body"]["type"] == "init":
        out = {"src": m["dest"], "dest": m["src"], "body": {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}}
    elif m["src"].startswith("c"):
        out = {**m, "dest": "lin-kv"}
    else:
        print("unexpected:", line, end="", file=sys.stderr, flush=True)
        continue
    print(json.dumps(out), flush=True)
