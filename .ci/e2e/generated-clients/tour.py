"""Uses a generated Python client. Usage: tour.py URL TOKEN FIRST_REVISION"""

import base64
import json
import sys

import openapi_client as balsa


def expect(actual, expected):
    if actual != expected:
        raise AssertionError(f"expected {expected!r}, got {actual!r}")


def expect_status(status, call):
    try:
        call()
    except balsa.ApiException as failure:
        expect((failure.status, json.loads(failure.body)["outcome"]), (status, "not_applied"))
    else:
        raise AssertionError(f"expected status {status}")


def put_get_and_list(keys, first_revision):
    revision = keys.put_key("py/a b", body="Zoë".encode()).mod_revision
    expect(revision >= first_revision, True)
    found = keys.get_key("py/a b")
    expect((found.value, found.mod_revision), ("Zoë", revision))
    expect(keys.put_key("py/binary", body=b"\xff\0", prev="true").mod_revision, revision + 1)
    expect(base64.b64decode(keys.get_key("py/binary").value), b"\xff\0")
    expect_status(404, lambda: keys.get_key("py/missing"))

    page = keys.list(prefix="py/", limit=1)
    expect([item.value for item in page.items], ["Zoë"])
    rest = keys.list(prefix="py/", cursor=page.cursor, keys="true")
    expect([(item.key, item.value) for item in rest.items], [("py/binary", None)])
    expect(keys.list(prefix="py/", count="true").count, 2)
    expect(keys.watch(prefix=["py/"], var_from=revision, wait="30s").events[0].value, "Zoë")
    return revision


def transact(keys, revision):
    txn = balsa.Txn(
        var_if=[balsa.TxnCondition(key="py/a b", mod_revision=revision), balsa.TxnCondition(key="py/n", exists=False)],
        then=[
            balsa.TxnOperation(put=balsa.TxnOperationPut(key="py/a b", value="new")),
            balsa.TxnOperation(get=balsa.TxnKey(key="py/a b")),
            balsa.TxnOperation(get=balsa.TxnKey(key="py/missing")),
            balsa.TxnOperation(incr=balsa.TxnOperationIncr(key="py/n", by=revision)),
            balsa.TxnOperation(delete=balsa.TxnOperationDelete(prefix="py/bin")),
            balsa.TxnOperation(list=balsa.TxnOperationList(prefix="py/")),
        ],
    )
    put, get, missing, incr, delete, listing = keys.txn(txn).results
    expect((put.version, get.value, missing, incr.value), (2, "new", None, revision))
    expect((delete.deleted, len(listing.items)), (1, 2))
    expect(keys.txn(txn).succeeded, False)

    gets = [balsa.BatchOperationsInner(balsa.BatchGet(op="get", key=key)) for key in ("py/a b", "py/missing")]
    results = keys.batch(balsa.Batch(operations=gets)).results
    expect([(result.status, result.value) for result in results], [(200, "new"), (404, None)])


def lock(client):
    keys, locks = balsa.KeysApi(client), balsa.LocksApi(client)
    request = balsa.AcquireLockRequest(ttl="10m", value="me")
    fence = locks.acquire_lock("py", request).fence
    expect_status(409, lambda: locks.acquire_lock("py", request))
    waiter = locks.acquire_lock("py", request, queue="true").lease
    expect(balsa.LeasesApi(client).keep_lease_alive(fence).lease, fence)
    keys.put_key("py/fenced", body=b"x", if_fence=f"py={fence}")
    locks.release_lock("py", fence)
    expect(locks.get_lock("py").fence, waiter)
    expect_status(409, lambda: keys.put_key("py/fenced", body=b"y", if_fence=f"py={fence}"))


def elect(client):
    """Follows the steps of the manual's election."""
    locks, leases = balsa.LocksApi(client), balsa.LeasesApi(client)
    cluster = locks.list_locks_with_http_info().headers["Raft-Cluster"]
    expect_status(404, lambda: locks.list_locks(name="py/leader"))
    request = balsa.AcquireLockRequest(ttl="10m", value="me")
    first = locks.acquire_lock_by_query("py/leader", request, queue="true", raft_cluster=cluster).fence
    second = locks.acquire_lock_by_query("py/leader", request, queue="true", raft_cluster=cluster).lease
    expect_status(421, lambda: leases.keep_lease_alive(first, raft_cluster="00000000-0000-0000-0000-000000000000"))
    leases.end_lease_by_post(first, "DELETE", raft_cluster=cluster)
    expect(locks.list_locks(name="py/leader", place=second, wait="30s", raft_cluster=cluster).fence, second)
    expect([hold.fence for hold in locks.get_lock_history(name="py/leader").holders], [second, first])
    expect({hold.name for hold in locks.get_lock_history(prefix="py/").holders}, {"py/leader"})


def administer(client):
    draft = balsa.RoleDraft(grants=[balsa.Grant(prefix="py/", rights=["read"])])
    expect(balsa.AccessApi(client).put_role("py", draft).grants[0].prefix, "py/")
    expect(balsa.ClusterApi(client).cluster().leader, "n1")
    expect(balsa.OperationApi(client).status().leader, "n1")


def main(url, token, first_revision):
    anonymous = balsa.KeysApi(balsa.ApiClient(balsa.Configuration(host=url)))
    expect_status(401, lambda: anonymous.get_key("py/a b"))
    client = balsa.ApiClient(balsa.Configuration(host=url, access_token=token))
    client.set_default_header("Raft-Forward", "true")
    keys = balsa.KeysApi(client)
    transact(keys, put_get_and_list(keys, int(first_revision)))
    lock(client)
    elect(client)
    administer(client)


if __name__ == "__main__":
    main(*sys.argv[1:])
