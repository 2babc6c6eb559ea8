"""Answers each line of stdin, a query of ClickHouse, with its rows in JSON. Usage: queries.py packages folder"""

import json
import os
import sys

packages, folder = sys.argv[1:]
sys.path[:0] = [f"{packages}/chdb", packages]
# Keeps the AWS library from asking the cloud's metadata address.
os.environ["AWS_EC2_METADATA_DISABLED"] = "true"

# `import chdb` opens and closes a connection, after which S3Queue refuses to start.
import _chdb

connection = _chdb.connect(f"{folder}/data?config-file={folder}/config.xml")
print("ready", flush=True)
for query in sys.stdin:
    try:
        answer = json.dumps(connection.query(query, "TSV").data().splitlines())
    except RuntimeError as error:
        answer = f"error {error!r}"
    print(answer, flush=True)
