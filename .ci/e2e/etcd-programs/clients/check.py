"""Checks python3-etcd3. Arguments: comma-separated URLs, a key prefix, and for TLS and authentication a CA file and a token file."""
import pathlib
import sys
import time
import urllib.parse

import etcd3
import grpc

urls, prefix, *security = sys.argv[1:]
options = {}
if security:
    options = {"ca_cert": security[0], "user": "app", "password": pathlib.Path(security[1]).read_text().strip()}


def connect(url, **overrides):
    address = urllib.parse.urlparse(url)
    return etcd3.client(address.hostname, address.port, **{**options, **overrides})


def error_code(action):
    try:
        action()
    except grpc.RpcError as error:
        return error.code()
    return None


a, b, c = map(connect, urls.split(","))


def keys():
    key = prefix + "keys/a"
    a.put(key, "1")
    b.put(prefix + "keys/b", b"\x00\xff")
    assert [value for value, _ in c.get_prefix(prefix + "keys/", sort_order="descend")] == [b"\x00\xff", b"1"]
    assert b.replace(key, "1", "2")
    assert not c.replace(key, "1", "3")
    value, metadata = a.get(key)
    assert (value, metadata.version) == (b"2", 2)
    assert c.delete_prefix(prefix + "keys/").deleted == 2
    assert a.get(key) == (None, None)


def watches():
    key = prefix + "watched/a"
    revision = a.put(key, "past").header.revision
    events, cancel = b.watch_prefix(prefix + "watched/", start_revision=revision, prev_kv=True)
    c.put(key, "live")
    a.delete(key)
    assert next(events).value == b"past"
    event = next(events)
    assert (event.value, event.prev_value) == (b"live", b"past")
    assert isinstance(next(events), etcd3.events.DeleteEvent)
    cancel()


def leases():
    key = prefix + "leased"
    lease = a.lease(600)
    b.put(key, "x", lease=lease)
    assert [response.TTL for response in c.refresh_lease(lease.id)] == [600]
    assert list(lease.keys) == [key.encode()]
    lease.revoke()
    assert c.get(key) == (None, None)
    b.put(key, "x", lease=a.lease(10))
    while c.get(key)[0] is not None:
        time.sleep(0.2)


def locks():
    first, second = a.lock(prefix + "lock", ttl=600), b.lock(prefix + "lock", ttl=600)
    assert first.acquire()
    assert not second.acquire(timeout=0)
    assert first.release()
    assert second.acquire()
    assert second.is_acquired() and not first.is_acquired()
    assert second.release()


def permissions():
    assert error_code(lambda: a.put("forbidden", "x")) == grpc.StatusCode.PERMISSION_DENIED
    assert error_code(lambda: connect(urls.split(",")[0], password="wrong")) == grpc.StatusCode.INVALID_ARGUMENT


for check in [keys, watches, leases, locks] + ([permissions] if security else []):
    check()
    print(f"ok: python3-etcd3 {etcd3.__version__}: {check.__name__}", flush=True)
