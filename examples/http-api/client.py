"""A client of the HTTP API that needs only the standard library. Run it against `npm start`.

`update` never overwrites the change of another writer, and `follow` misses no change when a member
fails.
"""

import itertools, json, time
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.parse import quote
from urllib.request import Request, urlopen

MEMBERS = ["http://127.0.0.1:8080"]

def znode(method, path, body=None, headers=None):
    request = Request(f"{MEMBERS[0]}/api/v1/znodes{quote(path)}", method=method,
                      data=body and json.dumps(body).encode(), headers=headers or {})
    if body:
        request.add_header("Content-Type", "application/json")
    with urlopen(request, timeout=60) as response:
        return json.load(response)

def update(path, change):
    while True:
        old = znode("GET", path)
        try:
            return znode("PUT", path, {"data": change(old["data"])},
                         {"If-Match": f'"{old["stat"]["version"]}"'})
        except HTTPError as error:
            if error.code != 412:
                raise

def follow(path, zxid):
    for member in itertools.cycle(MEMBERS):
        url = f"{member}/api/v1/events?path={quote(path)}&after={zxid}"
        try:
            with urlopen(url, timeout=60) as stream:
                event = {}
                for line in stream:
                    name, _, value = line.decode().rstrip("\n").partition(": ")
                    event[name] = value
                    if line == b"\n":
                        if event.get("event") == "change":
                            yield from json.loads(event["data"])["changes"]
                        zxid, event = event["id"], {}
        except HTTPError as error:
            if error.code not in (429, 503):
                raise
        except (OSError, HTTPException):
            pass
        time.sleep(2)

znode("PUT", "/counter", {"data": "0"}, {"If-None-Match": "*"})
start = znode("GET", "/counter")["zxid"]
for _ in range(2):
    update("/counter", lambda text: str(int(text) + 1))
for change in itertools.islice(follow("/counter", start), 2):
    print(change["type"], change["path"], change["version"])
