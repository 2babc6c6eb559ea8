"""Prints what kazoo sees of writes beyond a limit of one ephemeral znode. Usage: kazoo_refused.py servers"""

import sys

from kazoo.client import KazooClient

client = KazooClient(sys.argv[1])
client.start()
client.create("/registered", ephemeral=True)
single = client.create_async("/second", ephemeral=True)
single.wait(20)
transaction = client.transaction()
transaction.create("/second", ephemeral=True)
print(repr(single.exception), transaction.commit_async().get(timeout=20), client.exists("/registered") is not None)
client.stop()
