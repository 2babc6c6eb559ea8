"""`add_child.py <path> <name>` creates a znode, and prints its zxid and all children of the path."""

import sys

from kazoo.client import KazooClient

path, name = sys.argv[1:]
zk = KazooClient("127.0.0.1:2181", timeout=40)
zk.start(timeout=60)
child = zk.create(f"{path}/{name}", makepath=True)
print(hex(zk.exists(child).czxid), *zk.get_children(path))
zk.stop()
