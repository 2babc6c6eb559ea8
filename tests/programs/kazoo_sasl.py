"""Signs in with kazoo and prints the id that the server has given it.

Usage: kazoo_sasl.py HOST:PORT SASL_OPTIONS_AS_JSON
"""
import json
import sys

from kazoo.client import KazooClient
from kazoo.security import CREATOR_ALL_ACL

client = KazooClient(sys.argv[1], timeout=30, sasl_options=json.loads(sys.argv[2]))
client.start(timeout=60)
path = client.create("/kazoo-", acl=CREATOR_ALL_ACL, ephemeral=True, sequence=True)
for entry in client.get_acls(path)[0]:
    print(f"{entry.id.scheme}: {entry.id.id}")
client.stop()
