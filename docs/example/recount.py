#!/usr/bin/env python3
"""Recounts the write downtime and the good requests of a trial. docs/measurement.md states the rule.

usage: nines export TRIAL | python3 recount.py [DEADLINE_MS]

It takes the differences between the successful probes' done_ms, and between their sent_ms if a probe failed in between.
It keeps those above the floor, subtracts the usual spacing of the probes from each, adds the outages of the workload,
and counts overlaps once.

For a sharded system, keep only the rows of one shard. The script ignores elections, lost writes, isolated shards,
unobserved time, routes, transactions, failures by chance, and the workload's successes within an outage of the probes.
For a short baseline, nines uses a lower estimate of the ordinary pause: see results/measure/outage/ordinary.go.
"""
import csv
import statistics
import sys
from bisect import bisect
from itertools import pairwise


def ordinary_pause(times):
    """The longest pause in a typical stretch of 20 successes and one second."""
    longest = []
    stretch = []
    for a, b in pairwise(times):
        stretch.append(b - a)
        if len(stretch) >= 20 and sum(stretch) - max(stretch) >= 1000:
            longest.append(max(stretch))
            stretch = []
    return statistics.median_low(longest or [0])


def times(rows, column):
    return sorted(float(r[column]) for r in rows)


def latency(row):
    return float(row["done_ms"]) - float(row["sent_ms"])


def outages(probes, column, first_fault, short_silence):
    """The long pauses between the successes' times in a column, less the usual spacing of the probes."""
    due = times(probes, "due_ms")
    spacing = statistics.median(b - a for a, b in pairwise(due))
    failed = times([r for r in probes if r["outcome"] != "ok"], "sent_ms")
    ok = [t for t in times([r for r in probes if r["outcome"] == "ok"], column) if t < due[-1]]
    floor = 3 * max(spacing, ordinary_pause([t for t in ok if t < first_fault]))
    for a, b in pairwise(ok + due[-1:]):
        some_failed = bisect(failed, a) < bisect(failed, b)
        silent = column == "done_ms" and b - a >= short_silence
        if b > 0 and b - a > floor and (some_failed or silent):
            yield max(0, a + spacing), b


def was_served(request, probes):
    """Whether the probes of a request's node succeeded promptly, just before and after it."""
    own = [r for r in probes if r["node"] == request["node"]]
    at = bisect(own, float(request["sent_ms"]), key=lambda r: float(r["due_ms"]))
    limit = min((latency(r) for r in own if r["outcome"] == "ok"), default=0) + 100
    return all(r["outcome"] == "ok" and latency(r) <= limit for r in own[max(0, at - 1):at + 1])


def workload_outages(writes, probes, first_fault, known):
    """The long pauses between the workload's successes, if the known outages leave as long a part of them."""
    ok = [r for r in writes if r["outcome"] == "ok"]
    usual = statistics.median([latency(r) for r in ok if float(r["due_ms"]) < first_fault] or [0])
    unserved = [r for r in writes if r["outcome"] != "ok" or latency(r) > usual + 100]
    end = times(probes, "due_ms")[-1]
    done = [t for t in times(ok, "done_ms") if t < end]
    floor = max(100, 3 * usual)
    for a, b in pairwise(done + [end]):
        if b - a - sum(max(0, min(b, y) - max(a, x)) for x, y in merged(known)) <= floor:
            continue
        witnesses = [r for r in unserved if a - usual < float(r["sent_ms"]) < b and was_served(r, probes)]
        if len(witnesses) >= 7:
            yield max(0, a, times(witnesses, "sent_ms")[0] + usual), b


def merged(periods):
    counted_until = 0
    for start, end in sorted(periods):
        if end > counted_until:
            yield max(start, counted_until), end
            counted_until = end


deadline = float(sys.argv[1]) if len(sys.argv) > 1 else 100
rows = list(csv.DictReader(sys.stdin))
load = [r for r in rows if r["class"] == "main" and float(r["due_ms"]) >= 0]
sent = sorted((r for r in rows if r["kind"] in ("write", "cas") and r["outcome"] != "dropped"), key=lambda r: float(r["due_ms"]))
writes = [r for r in sent if r["class"] == "main"]
probes = [r for r in sent if r["class"] == "probe"]
first_fault = min((float(r["due_ms"]) for r in rows if r.get("phase", "").startswith("during")), default=float("inf"))

found = [o for c in ("done_ms", "sent_ms") for o in outages(probes or writes, c, first_fault, min(100, deadline))]
if probes:  # the load of a watch is its probes
    found += list(workload_outages(writes, probes, first_fault, found))
downtime = sum(end - start for start, end in merged(found))  # both columns and both streams can show the same outage
good = [r for r in load if r["outcome"] == "ok" and float(r["done_ms"]) - float(r["due_ms"]) <= deadline]
print(f"write downtime: {downtime:.0f} ms")
print(f"good requests: {len(good)} of {len(load)}")
