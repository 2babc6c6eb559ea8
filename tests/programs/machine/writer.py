"""`writer.py write|read <servers> <path>`.

`write` creates children of the path until it is ended, and prints the name of each acknowledged one.
`read` prints the names of those that have the value that was written.
"""

import itertools
import sys
import threading

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss

command, servers, path = sys.argv[1:]
zk = KazooClient(servers, timeout=40, connection_retry={"max_tries": -1, "max_delay": 2})
zk.start(timeout=300)
names = map(str, itertools.count())


def value_of(name):
    """Up to a few pages, so that records end anywhere in them."""
    return name.encode() * (1 + int(name) * 997 % 3000)


def write():
    for name in names:
        try:
            zk.create(f"{path}/{name}", value_of(name), makepath=True)
        except ConnectionLoss:
            continue
        sys.stdout.buffer.raw.write(f"acknowledged {name}\n".encode())


if command == "write":
    for _ in range(3):
        threading.Thread(target=write, daemon=True).start()
    write()
else:
    zk.sync("/")
    children = zk.get_children(path) if zk.exists(path) else []
    reads = {name: zk.get_async(f"{path}/{name}") for name in children}
    print("present", *(name for name, read in reads.items() if read.get()[0] == value_of(name)))
    zk.stop()
