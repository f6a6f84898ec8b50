#!/usr/bin/env python3
"""Recounts the write downtime and the good requests of a trial. docs/measurement.md states the rule.

usage: nines export TRIAL | python3 recount.py [DEADLINE_MS]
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


deadline = float(sys.argv[1]) if len(sys.argv) > 1 else 100
rows = list(csv.DictReader(sys.stdin))
load = [r for r in rows if r["class"] == "main" and float(r["due_ms"]) >= 0]
probes = [r for r in rows if r["class"] == "probe"] or load  # the load of a watch is its probes
writes = [r for r in probes if r["kind"] == "write" and r["outcome"] != "dropped"]
first_fault = min((float(r["due_ms"]) for r in rows if r.get("phase", "").startswith("during")), default=float("inf"))

downtime = 0
counted_until = 0  # both columns can show the same outage
for start, end in sorted(o for c in ("done_ms", "sent_ms") for o in outages(writes, c, first_fault, min(100, deadline))):
    downtime += max(0, end - max(start, counted_until))
    counted_until = max(counted_until, end)
good = [r for r in load if r["outcome"] == "ok" and float(r["done_ms"]) - float(r["due_ms"]) <= deadline]
print(f"write downtime: {downtime:.0f} ms")
print(f"good requests: {len(good)} of {len(load)}")
