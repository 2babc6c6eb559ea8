"""`beside_a_leak.py <kind> <folder of the cgroup> [<its znode>]`: an application of kazoo beside a leak.

It fails if the leak harms the application. Its last line has the bytes that the kernel cannot
reclaim from the cgroup: the most before the first refusal, and the most of all. Then follows the
used percentage of the fuller quota after the leak.
"""

import re
import socket
import sys
import threading
from pathlib import Path

from kazoo.client import KazooClient
from kazoo.exceptions import ZookeeperError
from leaks import leaks

kind, cgroup, app = [*sys.argv[1:], "/app"][:3]
if kind not in leaks:
    sys.exit(f"Cannot leak: the kind is {kind}, expected one of {list(leaks)}")
PATIENCE = 40
# A leaking program does not stop at its first error.
REFUSALS = 8


def connect():
    client = KazooClient("127.0.0.1:2181", timeout=600)
    client.start(PATIENCE)
    return client


def used_bytes():
    statistics = Path(cgroup, "memory.stat").read_text()
    return sum(map(int, re.findall(r"^(?:anon|sock|total_rss) (\d+)", statistics, re.M)))


def quota_percent():
    with socket.create_connection(("127.0.0.1", 2181)) as connection:
        connection.sendall(b"mntr")
        text = connection.makefile().read()
    figures = dict(re.findall(r"^zk_meerkat_(\w+)_bytes\t(\d+)", text, re.M))
    return max(100 * int(figures[kind]) // int(figures[f"{kind}_quota"]) for kind in ("data", "acl"))


zk = connect()
states = []
zk.add_listener(states.append)
zk.ensure_path("/leak")
zk.create(f"{app}/services/first", b"address", ephemeral=True, makepath=True)
lock = zk.Lock(f"{app}/lock")
lock.acquire()
old_watch, new_watch = threading.Event(), threading.Event()
zk.get_children(f"{app}/services", lambda _: old_watch.set())

peak, peaks_at_refusals = 0, []
for is_refused in leaks[kind]():
    peak = max(peak, used_bytes())
    if is_refused:
        peaks_at_refusals.append(peak)
    if len(peaks_at_refusals) == REFUSALS:
        break

percent = quota_percent()

# This write may be refused too. With an error code that kazoo does not know, it would time out.
try:
    zk.create_async(f"{app}/large", bytes(1_000_000), ephemeral=True).get(timeout=PATIENCE)
except ZookeeperError as error:
    print("kazoo gets", repr(error), flush=True)

second = connect()
second.exists(f"{app}/services/second", lambda _: new_watch.set())
second.create(f"{app}/services/second", b"address", ephemeral=True)
assert old_watch.wait(PATIENCE) and new_watch.wait(PATIENCE), "a watch has not fired"
assert sorted(zk.get_children(f"{app}/services")) == ["first", "second"]
assert not second.Lock(f"{app}/lock").acquire(blocking=False), "the lock was lost"
lock.release()
assert second.Lock(f"{app}/lock").acquire(timeout=PATIENCE)
assert states == [], f"the application was {states}"
zk.stop()
second.stop()
print("used", peaks_at_refusals[0], max(peak, used_bytes()), percent)
