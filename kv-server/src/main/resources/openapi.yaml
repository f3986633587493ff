openapi: 3.1.0
info:
  title: Balsa
  version: "1"
  license: {name: Apache License 2.0, identifier: Apache-2.0}
  description: |
    HTTP API of Balsa, a Raft-replicated key-value store. Values are sent as request bodies and metadata as headers. Responses
    are JSON, and errors are RFC 9457 problem details.

    * Keys are 1 to 4,096 bytes. A key that is not valid UTF-8 is percent-encoded in URLs. In JSON, it is base64-encoded and has
      `"keyEncoding":"base64"`; batches cannot contain it. In a path, `a%2Fb` and `a/b` are the same key, and `+` is a literal plus sign. If your
      client or proxy normalizes paths (`//`, `/./`, `/../`), use the `?key=` parameter instead.
    * Other names can also be in the query: `/v1/locks?name=N`, `/v1/users?name=N` and `/v1/roles?name=N` are equivalent to
      `/v1/locks/N`, `/v1/users/N` and `/v1/roles/N`, and `/v1/tokens?name=N` to `/v1/users/N/tokens`.
    * A proxy may repeat a PUT or DELETE, which can apply it twice or falsify its outcome. To prevent that, send it as a POST with the
      query parameter `method=PUT` or `method=DELETE`. The server treats such a request like one with that method.
    * In a query string, encode a plus sign as `%2B` and a space as `%20`. An unencoded `+` is ambiguous and is rejected with
      400. If the same value also contains `%20`, the `+` is accepted as a plus sign.
    * The revision is a 64-bit counter for the entire store. A key's ETag is its `modRevision` in quotes, such as `"57"`. If the
      `Accept` header selects the raw value, the ETag is `"57-raw"`, so that caches can distinguish the two representations.
      `If-Match` accepts both forms.
    * Read responses have `Cache-Control: no-cache` and errors have `no-store`, so HTTP caches do not serve stale data.
    * A follower redirects writes to the leader with status 307. Use `curl -L` to follow the redirect.
    * Every response names the cluster's UUID in `Raft-Cluster`. Send that header with any request, and a server of another cluster
      rejects it with 421 `wrong_cluster`, before it has any effect.
    * Unknown query parameters are rejected with 400. The `If-Fence` header is also rejected on routes that do not support it.
    * HEAD returns the same response as GET, without the body. Unsupported methods are rejected with 405 and an `Allow` header.
    * The server supports HTTP/1.1 and HTTP/1.0. The request target may be an absolute URL. With `Expect: 100-continue`, a
      follower sends its redirect before it reads the body.
    * When authentication is enabled, requests need an `Authorization: Bearer TOKEN` header or a client certificate. A request
      without valid credentials fails with 401 `unauthenticated`. A request without the required permission fails with 403
      `forbidden`, whether or not the key exists.
    * Without authentication, a server by default rejects clients on other machines, and unknown names in `Host`, with 403
      `protected_mode`, or with 503 while it is not ready. `/livez` and `/readyz` are exempt.
    * Every error has an `outcome` field. `not_applied` means that the write has not taken effect and never will. `unknown`
      means that the write may have taken effect or may do so later. After an unknown outcome, retry only if `retryable` is
      true; otherwise read the key first.
servers:
  - url: http://127.0.0.1:8081
    description: The first server of a local cluster.
security:
  - token: []
  - {}
tags:
  - name: keys
  - name: leases
  - name: locks
  - name: history
  - name: cluster
  - name: access
  - name: operation
paths:
  /v1/kv/{key}:
    parameters:
      - $ref: '#/components/parameters/keyInPath'
    get:
      operationId: getKey
      tags: [keys]
      summary: Read a key
      description: |
        Reads are linearizable by default, and any server can serve them. The value is returned as text if it is valid UTF-8,
        and as base64 otherwise. To get the raw bytes, use `?raw` or an `Accept` header that prefers `application/octet-stream`
        to `application/json`. Preconditions are evaluated only if the key exists: first `If-Match`, then `If-None-Match`.
      parameters:
        - $ref: '#/components/parameters/raw'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchRead'
        - $ref: '#/components/parameters/accept'
      responses:
        '200':
          $ref: '#/components/responses/Key'
        '304':
          $ref: '#/components/responses/NotModified'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/ReadProblem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: putKey
      tags: [keys]
      summary: Write a key
      description: |
        Returns 201 if the key was created and 200 if it was updated. Use `If-Match` with an ETag for compare-and-set,
        `If-Match: *` to update only an existing key, or `If-None-Match: *` to create only a new key. Partial writes are not
        supported, so `Content-Range` is rejected.
      parameters:
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/keepLease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '200':
          $ref: '#/components/responses/Written'
        '201':
          $ref: '#/components/responses/Written'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: deleteKey
      tags: [keys]
      summary: Delete a key
      description: If the key does not exist, the request succeeds and `deleted` is 0.
      parameters:
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      responses:
        '200':
          $ref: '#/components/responses/Deleted'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: append
      tags: [keys]
      summary: Create a sequential key under a prefix
      description: |
        The `key` parameter is a prefix of at most 4,076 bytes, such as `queue/`. The new key is the prefix followed by the
        revision of this write, padded to 20 digits. Generated keys are therefore unique and sort in creation order. Returns 412
        if a key with the generated name already exists. A prefix that does not end with one of `/-_.:` needs `append`.
      parameters:
        - $ref: '#/components/parameters/append'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '201':
          $ref: '#/components/responses/Appended'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/kv:
    get:
      operationId: list
      tags: [keys]
      summary: List a range of keys
      description: |
        Returns one page of the keys that match `prefix`, `start` and `end`, in byte order. Pass `cursor` to get the next page.
        Pages are read separately and may reflect different revisions, unless the first request has `revision`. The cursor then
        carries that revision, and fails with 410 once it has left the history. A page at a past revision may have fewer items
        than `limit`, or none, although `more` is true. Without history, use `since` to bring the pages to one revision.

        With the `key` parameter, this route behaves like `GET /v1/kv/{key}` and accepts the same parameters and headers.
      parameters:
        - $ref: '#/components/parameters/keyInQuery'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/start'
        - $ref: '#/components/parameters/end'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/reverse'
        - $ref: '#/components/parameters/delimiter'
        - $ref: '#/components/parameters/count'
        - $ref: '#/components/parameters/since'
        - $ref: '#/components/parameters/raw'
        - $ref: '#/components/parameters/revision'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchRead'
        - $ref: '#/components/parameters/accept'
      responses:
        '200':
          $ref: '#/components/responses/Listing'
        '304':
          $ref: '#/components/responses/NotModified'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/ReadProblem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: putKeyByQuery
      tags: [keys]
      summary: Write a key specified in the query string
      description: Equivalent to `PUT /v1/kv/{key}`. Use this form for keys that path normalization would change.
      parameters:
        - $ref: '#/components/parameters/keyInQueryRequired'
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/keepLease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '200':
          $ref: '#/components/responses/Written'
        '201':
          $ref: '#/components/responses/Written'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: deleteRange
      tags: [keys]
      summary: Delete a range of keys atomically
      description: |
        Requires `prefix`, `start` or `end`. If the range contains more than 10,000 keys, or more than 16 MiB while history is
        on, the request fails with 413 and nothing is deleted.

        With the `key` parameter, this route behaves like `DELETE /v1/kv/{key}`.
      parameters:
        - $ref: '#/components/parameters/keyInQuery'
        - $ref: '#/components/parameters/prefix'
        - $ref: '#/components/parameters/start'
        - $ref: '#/components/parameters/end'
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      responses:
        '200':
          $ref: '#/components/responses/Deleted'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: appendByQuery
      tags: [keys]
      summary: Create a sequential key under a prefix specified in the query string
      description: Equivalent to `POST /v1/kv/{key}`. Use this form for prefixes that path normalization would change.
      parameters:
        - $ref: '#/components/parameters/keyInQueryRequired'
        - $ref: '#/components/parameters/append'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          application/octet-stream:
            schema: {type: string, format: binary}
      responses:
        '201':
          $ref: '#/components/responses/Appended'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/txn:
    post:
      operationId: txn
      tags: [keys]
      summary: Execute a transaction
      description: |
        If all conditions in `if` are true, the server executes the operations in `then`; otherwise it executes those in `else`.
        The operations are applied atomically at a single revision, and each one sees the effects of the previous ones.
        `results` has one entry per executed operation, with the same fields as the response to a standalone request. The entry
        for a `get` is null if the key does not exist.

        `incr` increments a value that is stored as a decimal integer, and treats a missing key as 0. If the value is not an
        integer or the sum overflows 64 bits, the transaction fails with 409 `not_a_number`. Each branch may write a given key
        only once. A transaction that reads more than 2 MiB fails with 413. While history is on, so does one with a branch that
        would delete or replace more than 16 MiB. A failed transaction changes nothing.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/writeId'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        description: The transaction, at most 1.5 MiB with up to 128 entries per list. The content type is ignored.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Txn'}
            example:
              if: [{key: a, modRevision: 57}, {key: b, exists: false}]
              then: [{put: {key: a, value: x}}, {incr: {key: n, by: 1}}]
              else: [{get: {key: a}}]
      responses:
        '200':
          $ref: '#/components/responses/TxnResults'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/leases:
    get:
      operationId: listLeases
      tags: [leases]
      summary: List leases
      description: |
        Returns leases in ID order, including leases created for locks and for keys with a TTL. Only operators can see other
        users' leases. `limit` applies to the number of leases examined, so a page can be short or empty even if `more` is true.
      parameters:
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/LeasePage'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: grantLease
      tags: [leases]
      summary: Create a lease
      description: |
        A lease expires if it is not renewed within its time to live (TTL). Keys attached to it with `?lease=` are then deleted.
        Server failures never cause a lease to expire early, because the TTL does not count down while the cluster has no
        leader.

        A retry with the same `Idempotency-Key` returns the original lease and renews it to its full TTL. If that lease has
        expired or was revoked, the retry fails with 404 `lease_not_found`.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [ttl]
              properties:
                ttl: {$ref: '#/components/schemas/Ttl'}
      responses:
        '201':
          $ref: '#/components/responses/Lease'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/leases/{id}:
    get:
      operationId: getLease
      tags: [leases]
      summary: Get a lease and its remaining TTL
      parameters:
        - $ref: '#/components/parameters/leaseInPath'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/LeaseFound'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/ReadProblem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: endLease
      tags: [leases]
      summary: Revoke a lease and delete its keys
      parameters:
        - $ref: '#/components/parameters/leaseInPath'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Deleted'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: endLeaseByPost
      tags: [leases]
      summary: Revoke a lease with a request that proxies do not repeat
      description: Equivalent to `DELETE /v1/leases/{id}`.
      parameters:
        - $ref: '#/components/parameters/leaseInPath'
        - {name: method, in: query, required: true, description: The method that this request stands for., schema: {type: string, enum: [DELETE]}}
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      responses:
        '200':
          $ref: '#/components/responses/Deleted'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/leases/{id}/keepalive:
    post:
      operationId: keepLeaseAlive
      tags: [leases]
      summary: Renew a lease
      description: |
        Resets the remaining time to the full TTL, even if the request reuses an `Idempotency-Key`. Returns 404 if the lease has
        expired or was revoked. If the request took 0.5 s or longer, `ttlMillis` is reduced by that time, and `grantedTtlMillis`
        has the full TTL. If less than a second would remain, the response is the retryable error `commit_timeout`.
        After 409 `stepping_down`, stop the work and release the lock.
      parameters:
        - $ref: '#/components/parameters/leaseInPath'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      responses:
        '200':
          $ref: '#/components/responses/Lease'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/locks/{name}:
    post:
      operationId: acquireLock
      tags: [locks]
      summary: Acquire a lock
      description: |
        Locks are granted in request order and can also be used for leader election. The `fence` field of the response is the
        fencing token, which is greater than the token of every previous holder. A write that passes this token in `If-Fence` is
        applied only while the lock is still held. The token is also the ID of the lock's lease. To keep the lock, renew the
        lease with `POST /v1/leases/{fence}/keepalive`.

        With `wait`, the request joins the lock's queue and blocks until the lock is acquired. If the wait times out, it fails
        with 409 `lock_held`. Without an `Idempotency-Key`, the queue entry is removed on timeout, when the connection closes,
        or when the Raft leader changes.
        With an `Idempotency-Key`, the entry is kept for one more TTL, so a retry keeps its position even after a leader change.
        To leave the queue, pass the `lease` field of the error to `DELETE /v1/leases/{id}`.

        With `queue`, the request does not block. If the lock is held, it returns 202 with the lease ID of a new queue entry.
        Keep renewing that lease, and wait for the lock with `GET /v1/locks/{name}?place={lease}&wait=30s`.

        Permissions are checked again when a wait ends. If the token or permission was revoked in the meantime, the queue entry
        is removed and the request fails with 401 or 403.

        A retry with the same `Idempotency-Key` reuses the lease of the first attempt:

        * If the first attempt acquired the lock, the retry returns 201 with the same fencing token.
        * If the first attempt returned 202, the retry returns 202 with the same lease ID.
        * If the first attempt timed out in the queue, the retry continues to wait. It returns 201 as soon as the entry holds
          the lock, including when the lock was granted between the two attempts.
        * In these 201 and 202 responses, the lease has been renewed to its full TTL.
        * If the lease has expired or was revoked, the retry fails with 404 `lease_not_found`. Use a new idempotency key to
          request the lock again.
      parameters:
        - $ref: '#/components/parameters/lockInPath'
        - $ref: '#/components/parameters/lockWait'
        - $ref: '#/components/parameters/lockQueue'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AcquireLockRequest'}
      responses:
        '201':
          $ref: '#/components/responses/Held'
        '202':
          $ref: '#/components/responses/Queued'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    get:
      operationId: getLock
      tags: [locks]
      summary: Get the holder of a lock
      description: |
        With `place`, the leader responds as soon as that queue entry acquires the lock. The request fails with 409 `lock_held`
        if the wait times out, or with 404 `lease_not_found` if the entry is not in this lock's queue.
      parameters:
        - $ref: '#/components/parameters/lockInPath'
        - $ref: '#/components/parameters/place'
        - $ref: '#/components/parameters/shared'
        - $ref: '#/components/parameters/lockWait'
        - $ref: '#/components/parameters/lockQueueShown'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Holder'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/ReadProblem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: releaseLock
      tags: [locks]
      summary: Release a lock
      description: |
        The next waiter in the queue acquires the lock immediately. If `fence` is not the current holder's fencing token, the
        request fails with 409 `fence_lost`. A delayed request therefore cannot release a later holder's lock. To force the
        release of another client's lock, first read its fencing token with `GET`. Another user's lock needs the cluster
        permission `operate`.
      parameters:
        - $ref: '#/components/parameters/lockInPath'
        - $ref: '#/components/parameters/fence'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Deleted'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/locks:
    get:
      operationId: listLocks
      tags: [locks]
      summary: List the locks that are held
      description: With the `name` parameter, this route behaves like `GET /v1/locks/{name}` and accepts the same parameters and headers.
      parameters:
        - $ref: '#/components/parameters/lockPrefix'
        - $ref: '#/components/parameters/lockQueueShown'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/lockInQueryOptional'
        - $ref: '#/components/parameters/place'
        - $ref: '#/components/parameters/shared'
        - $ref: '#/components/parameters/lockWait'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      responses:
        '200':
          $ref: '#/components/responses/Holders'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/ReadProblem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: acquireLockByQuery
      tags: [locks]
      summary: Acquire a lock whose name is in the query
      description: Equivalent to `POST /v1/locks/{name}`, for clients and proxies that normalize paths.
      parameters:
        - $ref: '#/components/parameters/lockInQuery'
        - $ref: '#/components/parameters/lockWait'
        - $ref: '#/components/parameters/lockQueue'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - $ref: '#/components/parameters/raftCluster'
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/AcquireLockRequest'}
      responses:
        '201':
          $ref: '#/components/responses/Held'
        '202':
          $ref: '#/components/responses/Queued'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        '507':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/step-down:
    post:
      operationId: stepDown
      tags: [locks]
      summary: Ask a lock's holder to step down
      description: |
        The holder's renewals then fail with 409 `stepping_down`. The next waiter acquires the lock once the holder has released it,
        or its lease has expired. The status is 200 if that happens within `wait`, and otherwise 202. The request fails with 409
        `fence_lost` if `fence` is not the holder's fencing token, and with `no_waiter` if the queue is empty. It needs the same
        permissions as a release.
      parameters:
        - $ref: '#/components/parameters/lockInQuery'
        - $ref: '#/components/parameters/fence'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
        - {name: wait, in: query, description: "How long to wait for the successor, such as `30s`. At most 60 s; by default, it does not wait.", schema: {type: string}}
      responses:
        '200':
          $ref: '#/components/responses/StepDown'
        '202':
          $ref: '#/components/responses/StepDown'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/lock-history:
    get:
      operationId: getLockHistory
      tags: [locks]
      summary: List the recent holders of a lock, or of all locks with a prefix
      description: |
        Returns holders as this server has recorded them. After a crash or a snapshot, other servers may know more.

        With `name`, returns up to 32 holders, newest first. A lock without recorded holders has an empty list. Requires `read` or `lock`
        permission on the name.

        With `prefix`, returns one page. The holder that started or ended last comes first, and holders without a known time come last.
        A current holder is omitted if this server has no record of its start. Requires `read` or `lock` permission on the entire prefix.
        Send a cursor only to the server that returned it, because each server uses its own clock.
      parameters:
        - $ref: '#/components/parameters/lockInQueryOptional'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/lockPrefix'
        - {name: until, in: query, description: "With `prefix`: begins the list at this RFC 3339 time. Holders that started later are omitted.", schema: {type: string}}
        - {name: limit, in: query, description: "With `prefix`: the maximum number of holders per page.", schema: {type: integer, format: int32, minimum: 1, maximum: 100}}
        - $ref: '#/components/parameters/cursor'
      responses:
        '200':
          $ref: '#/components/responses/LockHistory'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/batch:
    post:
      operationId: batch
      tags: [keys]
      summary: Execute multiple independent operations in one request
      description: |
        A batch is not atomic: each operation succeeds or fails independently, as if it were a standalone request. The writes in
        a batch are usually committed together. `results` has one entry per operation, in request order. Each entry contains the
        fields of the standalone response and its HTTP status in `status`.

        A well-formed batch returns 200. The entire batch is rejected if it is malformed, has more than 1,024 operations, or
        exceeds 1.5 MiB. An oversized key or value, invalid base64 or an unsatisfiable precondition fails only the affected
        operation. The batch is redirected to the leader with 307 if all of its writes were rejected because this server is not
        the leader. Any server can serve a read-only batch.

        A batch returns about 2 MiB of keys and values at most. Reads beyond that limit fail with `batch_full` and can be retried.
        So do transactions that return values, which therefore run one at a time after the other operations. The options `raw`,
        `prev` and `wait` are not available in a batch. Use a transaction to delete a prefix or to keep a key's lease.
      parameters:
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: The batch, at most 1.5 MiB. It is read as JSON unless the content type is `application/vnd.balsa.batch`.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Batch'}
          application/vnd.balsa.batch:
            schema: {$ref: '#/components/schemas/BinaryBatch'}
      responses:
        '200':
          $ref: '#/components/responses/BatchResults'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster:
    get:
      operationId: cluster
      tags: [cluster]
      summary: Get the cluster's members, leader and health
      description: |
        This server queries all other members and waits up to 500 ms for them. The health fields are not part of the
        response to a membership change.
      responses:
        '200':
          $ref: '#/components/responses/Cluster'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/servers:
    get:
      operationId: servers
      tags: [cluster]
      summary: Get the status of all servers
      description: |
        This server queries all other members and waits up to one second. Members that do not respond are listed in
        `unreachable`.
      responses:
        '200':
          $ref: '#/components/responses/Servers'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/members:
    post:
      operationId: addMember
      tags: [cluster]
      summary: Add a member
      description: |
        The new server must be running with `--join` and an empty data directory, and must not belong to another cluster. The
        leader first connects to the server, and returns 422 with the reason if it cannot be added. The server joins as a
        learner (a non-voting member). Unless `promote` is false, it is promoted to voter once it has caught up.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchMembership'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/NewMember'
      responses:
        '201':
          $ref: '#/components/responses/Cluster'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '422':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/members/{id}:
    delete:
      operationId: removeMember
      tags: [cluster]
      summary: Remove a member
      description: |
        Fails with 409 `quorum_at_risk` unless a majority of the remaining voters responds after the request. If the leader itself
        is removed, it transfers leadership after the change is committed.
      parameters:
        - $ref: '#/components/parameters/memberId'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchMembership'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Cluster'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/members/{id}/promote:
    post:
      operationId: promoteMember
      tags: [cluster]
      summary: Promote a learner to voter
      description: Fails with 409 `not_caught_up` if the learner is unreachable or lags too far behind the leader.
      parameters:
        - $ref: '#/components/parameters/memberId'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchMembership'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Cluster'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '412':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/leader:
    post:
      operationId: transferLeadership
      tags: [cluster]
      summary: Transfer leadership
      description: Transfers leadership to `target`, or to the most up-to-date voter if no target is given.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Transfer'
      responses:
        '200':
          $ref: '#/components/responses/Transferred'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/elections:
    get:
      operationId: elections
      tags: [cluster]
      summary: List recent Raft elections, newest first
      description: |
        Each election includes a one-sentence explanation, based on the records of all servers that respond within one second.
        Servers that do not respond are listed in `unreachable`. Each server stores its last 1,000 elections.
      parameters:
        - $ref: '#/components/parameters/electionsLimit'
        - $ref: '#/components/parameters/local'
      responses:
        '200':
          $ref: '#/components/responses/Elections'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/cluster/elections/{term}:
    parameters:
      - name: term
        in: path
        required: true
        schema: {type: integer, format: int64, minimum: 0}
    get:
      operationId: election
      tags: [cluster]
      summary: Get the election for a term, including each server's record
      parameters:
        - $ref: '#/components/parameters/local'
      responses:
        '200':
          $ref: '#/components/responses/Election'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/access:
    get:
      operationId: access
      tags: [access]
      summary: Get the authentication status and the current user
      description: The response reflects this server's local state. No credentials are required.
      responses:
        '200':
          $ref: '#/components/responses/Access'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: limitAccess
      tags: [access]
      summary: Enable or disable authentication
      description: |
        When authentication is enabled, clients must send `Authorization: Bearer TOKEN` or present a trusted client certificate.
        Enabling authentication returns a token for the `operator` user, which has all permissions. The token cannot be
        retrieved later.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/AccessTurn'
      responses:
        '200':
          $ref: '#/components/responses/AccessTurned'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/roles:
    get:
      operationId: roles
      tags: [access]
      summary: List roles
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Roles'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/roles/{name}:
    parameters:
      - $ref: '#/components/parameters/userOrRole'
    get:
      operationId: role
      tags: [access]
      summary: Get a role
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Role'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: putRole
      tags: [access]
      summary: Create a role or replace its permissions
      description: |
        The `read`, `write` and `watch` permissions apply to keys that start with the grant's prefix. The `lock` permission
        allows acquiring locks whose names start with the prefix. `read` and `watch` also allow viewing the holders of those
        locks. A range request is allowed only if a single grant covers the entire range.

        The `cluster` field sets one of three permission levels:

        * `view` allows reading metrics, members and elections.
        * `backup` also allows downloading backups.
        * `operate` also allows changing the cluster and managing users and roles.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RoleDraft'
      responses:
        '200':
          $ref: '#/components/responses/Role'
        '201':
          $ref: '#/components/responses/Role'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: deleteRole
      tags: [access]
      summary: Delete a role that is not assigned to any user
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/users:
    get:
      operationId: users
      tags: [access]
      summary: List users
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Users'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/users/{name}:
    parameters:
      - $ref: '#/components/parameters/userOrRole'
    get:
      operationId: user
      tags: [access]
      summary: Get a user
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/User'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: putUser
      tags: [access]
      summary: Create a user or replace the user's roles
      description: A client that presents a trusted certificate issued to this name is also authenticated as this user.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/UserDraft'
      responses:
        '200':
          $ref: '#/components/responses/User'
        '201':
          $ref: '#/components/responses/User'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    delete:
      operationId: deleteUser
      tags: [access]
      summary: Delete a user and revoke the user's tokens
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/users/{name}/tokens:
    parameters:
      - $ref: '#/components/parameters/userOrRole'
    get:
      operationId: listTokens
      tags: [access]
      summary: List a user's tokens, oldest first
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/TokenList'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '503':
          $ref: '#/components/responses/Unavailable'
        default:
          $ref: '#/components/responses/Problem'
    post:
      operationId: newToken
      tags: [access]
      summary: Create a token for a user
      description: The token is returned only once. A user can have up to 16 tokens, so tokens can be rotated without downtime.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: false
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              description: Without a `ttl` the token does not expire.
              properties:
                label: {type: string, maxLength: 64, description: "A label of up to 64 bytes, without control characters."}
                ttl: {$ref: '#/components/schemas/Ttl'}
      responses:
        '201':
          $ref: '#/components/responses/Token'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/tokens/{id}:
    parameters:
      - name: id
        in: path
        required: true
        description: The token ID, as listed by `GET /v1/users/{name}/tokens`.
        schema: {type: string, pattern: '^[0-9a-f]{16}$'}
    delete:
      operationId: deleteToken
      tags: [access]
      summary: Revoke a token
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      responses:
        '200':
          $ref: '#/components/responses/Removed'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/watch:
    get:
      operationId: watch
      tags: [keys]
      summary: Watch keys and locks for changes
      description: |
        Any server can serve a watch. Changes are delivered in revision order without duplicates, and the changes of one
        revision are delivered together. Example: `curl -N 'http://127.0.0.1:8081/v1/watch?prefix=app/&initial'`.

        By default, the response is a stream of Server-Sent Events, which browsers can read with `EventSource`. The event name
        is the `type` field of the JSON payload. With `Accept: application/x-ndjson`, the stream contains one JSON object per
        line. With `wait`, the request is a long poll that returns when a matching change occurs or the wait times out.

        * `put` and `delete` events report changes to keys. `"more":true` means that more events of the same revision follow.
        * A `delete` event has `"expired":true` if the key was deleted because its lease expired.
        * A `lock` event reports the new holder of a lock. `fence` is 0 if the lock is now free.
        * A `progress` event confirms that all changes up to its `revision` have been delivered. It is sent when the watch
          starts and after about 15 seconds without events. To get the existing keys without missing a change, use `initial` or
          read them after the first `progress` event.
        * A `compacted` event means that the watch missed changes that are no longer in the server's history. Unless history is
          enabled (`PUT /v1/history`), a server has only a memory buffer (`--watch-mb`), which a restart clears. With `initial`,
          the server then sends the current keys, followed by `progress`. Without `initial`, read the keys again after the next
          `progress` event.
        * A `no-leader` event means that this server has no contact with a leader, so other servers may have newer changes. The
          stream resumes when contact is restored.

        After a disconnect, you can resume the watch on any server, starting after the last event that did not have `more`. Set
        `from` to that event's revision plus one, or send the event's ID in `Last-Event-ID`, as `EventSource` does
        automatically. The header takes precedence over `from`.
      parameters:
        - name: prefix
          in: query
          description: |
            A key prefix to watch. A request may have up to 64 `prefix`, `key`, `lock` and `lockPrefix` parameters in total. If
            it has none, all keys are watched.
          schema: {type: array, items: {type: string}, maxItems: 64}
        - name: key
          in: query
          description: A key to watch. This parameter may be repeated.
          schema: {type: array, items: {type: string, minLength: 1}, maxItems: 64}
        - name: lock
          in: query
          description: A lock to watch. This parameter may be repeated. It requires the permission `watch` or `lock`.
          schema: {type: array, items: {type: string, minLength: 1}, maxItems: 64}
        - name: lockPrefix
          in: query
          description: Watches all locks whose names have this prefix, which may be empty. It may be repeated, like `lock`.
          schema: {type: array, items: {type: string}, maxItems: 64}
        - name: from
          in: query
          description: The revision to start from, inclusive. By default, only new changes are delivered.
          schema: {$ref: '#/components/schemas/Revision'}
        - name: initial
          in: query
          description: |
            Sends the existing keys first, as `put` events with `"more":true`, and the current holders as `lock` events. A
            `progress` event marks the end of this initial state. A key that changes in the meantime may be sent more than once, and its last event has the current value. If a
            start revision is also given, the watch resumes from that revision and sends the existing keys only if changes were
            missed.
          schema: {type: string, enum: ['', 'true', 'false']}
        - name: previous
          in: query
          description: |
            Adds the field `previous` to `put` and `delete` events. Fails with 409 `history_off` unless history is enabled.
          schema: {type: string, enum: ['', 'true', 'false']}
        - name: wait
          in: query
          description: |
            Enables long polling and sets the maximum wait, such as `500ms` or `30s`. The limit is 60s. Cannot be combined with
            `initial`.
          schema: {type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$'}
        - name: Watch-Heartbeat
          in: header
          description: With `true`, a stream has a `heartbeat` event at its start and after 1.5 seconds of silence, so that a client can detect a hung server.
          schema: {type: string, enum: ['true', 'false']}
        - name: Watch-Pages
          in: header
          description: With `true`, an `application/x-ndjson` stream may send keys of the initial state in `page` events, which take less time to encode and decode.
          schema: {type: string, enum: ['true', 'false']}
        - name: Raft-Topology
          in: header
          description: With `true`, a stream has a `topology` event at its start, and whenever the leader or the members change.
          schema: {type: string, enum: ['true', 'false']}
        - name: Last-Event-ID
          in: header
          description: The last event ID that the client received. The watch resumes after that event.
          schema: {type: string, pattern: '^[0-9]{0,18}$'}
        - name: Accept
          in: header
          description: "Selects the stream format: `text/event-stream` (the default) or `application/x-ndjson`."
          schema: {type: string}
      responses:
        '200':
          $ref: '#/components/responses/Watch'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/versions/{key}:
    get:
      operationId: versions
      tags: [history]
      summary: List the versions of a key
      description: |
        Returns one page of the key's puts and deletes, newest first. The last version may be older than `oldest`: it is the
        value that the key had at that revision. A key without versions has an empty list. Requires history.
      parameters:
        - $ref: '#/components/parameters/keyInPath'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/versionsRevision'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Versions'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/versions:
    get:
      operationId: versionsByQuery
      tags: [history]
      summary: List the versions of a key specified in the query string
      description: Equivalent to `GET /v1/versions/{key}`. Use this form for keys that path normalization would change.
      parameters:
        - $ref: '#/components/parameters/keyInQueryRequired'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/keys'
        - $ref: '#/components/parameters/versionsRevision'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Versions'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/history:
    get:
      operationId: history
      tags: [history]
      summary: Get the limits and the extent of the history
      parameters:
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/History'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
    put:
      operationId: configureHistory
      tags: [history]
      summary: Enable or disable history, or change its limits
      description: |
        History starts at the revision at which it is enabled. Disabling it discards all old versions. Requires
        the cluster permission `operate`.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/HistorySettings'
      responses:
        '200':
          $ref: '#/components/responses/HistoryChanged'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/history/revision:
    get:
      operationId: findRevision
      tags: [history]
      summary: Find the revision for a time, or the time of a revision
      description: |
        Times come from the leader's clock and are accurate to about a second. Fails with 410 for a time before the recorded
        ones, and with 400 for a time in the future. Without parameters, describes the current revision. Requires history.
      parameters:
        - {name: time, in: query, description: Finds the revision that was current at this RFC 3339 time., schema: {type: string}}
        - {name: revision, in: query, description: A revision number or `now`. Excludes `time`., schema: {type: string}}
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/TimedRevision'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '410':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/history/compact:
    post:
      operationId: compactHistory
      tags: [history]
      summary: Discard the history before a revision
      description: |
        Makes `revision` the oldest readable revision. A revision that is already compacted changes nothing. History limits
        itself by size and age, so this is needed only to withdraw old values early. That includes the values that `revision`
        replaced, which watches omit from then on. Requires the cluster permission `operate`.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/Compaction'
      responses:
        '200':
          $ref: '#/components/responses/HistoryChanged'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '409':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/history/advance:
    post:
      operationId: advanceRevision
      tags: [history]
      summary: Raise the store's revision
      description: |
        Raises the revision to `revision`, unless it is already that high, so that later revisions and fencing tokens exceed those
        of a system that Balsa replaces. No key changes, and history may be off. This cannot be undone.
        Requires the cluster permission `operate`.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          application/json:
            schema:
              $ref: '#/components/schemas/RevisionAdvance'
      responses:
        '200':
          $ref: '#/components/responses/HistoryChanged'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '413':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '501':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/snapshot:
    get:
      operationId: backup
      tags: [operation]
      summary: Download a full backup
      description: |
        The backup contains every write that was acknowledged before the request. Each server streams one backup at a time, as
        fast as the client reads it. A complete backup ends with four zero bytes, which `balsa backup` verifies. Use
        `balsa restore` to create a new cluster from a backup. The request requires the `backup` or `operate` cluster permission
        and is recorded in the audit log.

        Without a leader, a server whose files were deleted returns the data that it has, unless it reaches a server with newer data.
        The backup's first line then has `"lastResort":true`, and acknowledged writes may be missing.
      parameters:
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Backup'
        '307':
          $ref: '#/components/responses/NotLeader'
        '400':
          $ref: '#/components/responses/Problem'
        '429':
          $ref: '#/components/responses/Busy'
        '500':
          $ref: '#/components/responses/Problem'
        '503':
          $ref: '#/components/responses/Unavailable'
        '504':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/limits:
    get:
      operationId: limits
      security: []
      tags: [operation]
      summary: Get the server's limits
      responses:
        '200':
          $ref: '#/components/responses/Limits'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /v1/status:
    get:
      operationId: status
      tags: [operation]
      summary: Get the status of this server
      parameters:
        - name: wait
          in: query
          description: |
            Delays the response until this server knows a leader in a term after `afterTerm`, for at most this long, such as `10s`.
            The limit is 60s. The response is the status in either case.
          schema: {type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$'}
        - name: afterTerm
          in: query
          description: The term of a leader whose successor to wait for. Needs `wait`. Without it, any leader ends the wait.
          schema: {type: integer, format: int64, minimum: 0}
      responses:
        '200':
          $ref: '#/components/responses/Status'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /livez:
    get:
      operationId: livez
      security: []
      tags: [operation]
      summary: Check whether the server is alive (liveness probe)
      responses:
        '200':
          $ref: '#/components/responses/Probe'
        '503':
          $ref: '#/components/responses/Probe'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /readyz:
    get:
      operationId: readyz
      tags: [operation]
      summary: Check whether the server is ready for traffic (readiness probe)
      parameters:
        - $ref: '#/components/parameters/verbose'
      responses:
        '200':
          $ref: '#/components/responses/Probe'
        '503':
          $ref: '#/components/responses/Probe'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /metrics:
    get:
      operationId: metrics
      tags: [operation]
      summary: Get Prometheus metrics
      responses:
        '200':
          $ref: '#/components/responses/Metrics'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /version:
    get:
      operationId: version
      security: []
      tags: [operation]
      summary: Get the server version
      responses:
        '200':
          $ref: '#/components/responses/Version'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /:
    get:
      operationId: root
      security: []
      tags: [operation]
      summary: Redirect a browser to the dashboard
      responses:
        '302':
          $ref: '#/components/responses/Moved'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /ui:
    get:
      operationId: dashboard
      security: []
      tags: [operation]
      summary: Redirect to the dashboard
      responses:
        '308':
          $ref: '#/components/responses/Moved'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /ui/{file}:
    parameters:
      - name: file
        in: path
        required: true
        description: The file name. An empty name returns the dashboard's HTML page.
        schema: {type: string}
    get:
      operationId: dashboardFile
      security: []
      tags: [operation]
      summary: Get a dashboard file
      description: |
        Serves the static files of the web dashboard. The dashboard calls this API with the token that the user signs in with.
      parameters:
        - $ref: '#/components/parameters/ifNoneMatchRead'
      responses:
        '200':
          $ref: '#/components/responses/DashboardFile'
        '304':
          $ref: '#/components/responses/DashboardNotModified'
        '400':
          $ref: '#/components/responses/Problem'
        '404':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /openapi.yaml:
    get:
      operationId: openapi
      security: []
      tags: [operation]
      summary: Get this OpenAPI document
      responses:
        '200':
          $ref: '#/components/responses/OpenApi'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
components:
  securitySchemes:
    token:
      description: A user's token. It is required while authentication is enabled, unless the client presents a certificate.
      type: http
      scheme: bearer
  parameters:
    keyInPath:
      name: key
      in: path
      description: The key, percent-encoded. Slashes do not need to be encoded.
      required: true
      schema: {type: string, minLength: 1}
    keyInQuery:
      name: key
      in: query
      description: Selects a single key instead of a range.
      schema: {type: string}
    append:
      name: append
      in: query
      description: |
        Confirms an append to a prefix that does not end with one of `/-_.:`. Without it, the request returns 400, because it may be a
        mistyped `PUT`. A `writeId` also confirms it, as does an `Idempotency-Key` with no content type or `application/octet-stream`.
      allowEmptyValue: true
      schema: {type: boolean}
    keyInQueryRequired:
      name: key
      in: query
      description: The key.
      required: true
      schema: {type: string, minLength: 1}
    raw:
      name: raw
      in: query
      description: Returns the raw bytes of the value instead of JSON. The response names no character set.
      schema: {type: string, enum: ['', 'true', 'false']}
    revision:
      name: revision
      in: query
      description: |
        Reads the data as it was at this revision. `now` selects the current revision, so that all pages of a listing show the
        same moment. Fails with 409 `history_off` unless history is enabled, with 410 `compacted` if the revision is too old,
        and with 400 `future_revision` if the cluster has not reached it.
      schema: {type: string, pattern: '^([0-9]{1,18}|now)$'}
    versionsRevision:
      name: revision
      in: query
      description: Starts with the version that was current at this revision.
      schema: {type: string, pattern: '^([0-9]{1,18}|now)$'}
    prev:
      name: prev
      in: query
      description: Includes the previous value and metadata of the key in the response, or null if the key did not exist.
      schema: {type: string, enum: ['', 'true', 'false']}
    consistency:
      name: consistency
      in: query
      description: |
        The consistency level of the read. The `Raft-Consistency` response header reports the level that was used.

        * `linearizable` reads reflect every write that completed before the request, as confirmed by a majority of the voters.
        * `lease` reads give the same guarantee, but the leader skips the confirmation while it holds a read lease. This assumes
          that no server's monotonic clock drifts by more than 10%. The read falls back to `linearizable` on followers, without
          `--read-leases`, and when the leader has no read lease, such as after a leadership transfer.
        * `stale` reads are served from this server's local state, which may be out of date.
      schema: {type: string, enum: [linearizable, lease, stale], default: linearizable}
    memberId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/NodeId'}
    ifMatchMembership:
      name: If-Match
      in: header
      description: |
        The expected membership revision in quotes, from the `ETag` of `GET /v1/cluster`. The request fails with 412 if the
        membership has changed.
      schema: {type: string, pattern: '^(\*|"(0|[1-9][0-9]{0,17})")$'}
    leaseInPath:
      name: id
      in: path
      required: true
      schema: {type: integer, format: int64, minimum: 1}
    lockInPath:
      name: name
      in: path
      description: The lock name (1 to 255 bytes), percent-encoded. Slashes do not need to be encoded.
      required: true
      schema: {type: string, minLength: 1}
    lockInQuery:
      name: name
      in: query
      required: true
      description: The name of the lock or election.
      schema: {type: string, minLength: 1}
    lockInQueryOptional:
      name: name
      in: query
      description: Selects a single lock or election instead of a prefix.
      schema: {type: string, minLength: 1}
    lockPrefix:
      name: prefix
      in: query
      description: Lists only locks whose names start with this prefix.
      schema: {type: string}
    lockWait:
      name: wait
      in: query
      description: |
        The maximum time to wait for the lock, such as `30s`. The limit is 60s. By default, the request fails immediately if
        another client holds the lock.
      schema: {type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$'}
    lockQueue:
      name: queue
      in: query
      description: If the lock is held, joins its queue and returns immediately. Cannot be combined with `wait`.
      schema: {type: string, enum: ['', 'true', 'false']}
    lockQueueShown:
      name: queue
      in: query
      description: Includes the waiters in the response. When listing locks, this limits a page to 100 locks.
      schema: {type: string, enum: ['', 'true', 'false']}
    forward:
      name: forward
      in: query
      description: Makes a follower forward the request to the leader and return the result, instead of redirecting the client.
      schema: {type: string, enum: ['', 'true', 'false']}
    raftForward:
      name: Raft-Forward
      in: header
      description: The same as the parameter `forward`, which takes precedence.
      schema: {type: string, enum: ['true', 'false']}
    raftCluster:
      name: Raft-Cluster
      in: header
      description: The expected cluster's UUID, from an earlier response. A server of another cluster rejects the request with 421 `wrong_cluster`.
      schema: {type: string}
    place:
      name: place
      in: query
      description: The lease ID of the queue entry to wait for.
      schema: {type: integer, format: int64, minimum: 1}
    shared:
      name: shared
      in: query
      description: |
        Lets the wait for `place` also succeed once all earlier entries have the same value, as readers of a read-write lock
        do. The response then describes that entry, which need not hold the lock. Guard its writes with a transaction's
        condition on the lock's `value`.
      schema: {type: string, enum: ['', 'true', 'false']}
    fence:
      name: fence
      in: query
      description: The fencing token of the current holder.
      required: true
      schema: {type: integer, format: int64, minimum: 1}
    ifFence:
      name: If-Fence
      in: header
      description: |
        A percent-encoded lock name and a fencing token, in the form `NAME=FENCE`. The write is applied only if the lock is held
        with that token. Otherwise it fails with 409 `fence_lost`.
      schema: {type: string, pattern: '^.+=[1-9][0-9]{0,17}$'}
    ttl:
      name: ttl
      in: query
      description: |
        The key's time to live, such as `30s`, `15m` or `24h`. The key is attached to a new lease, which you can renew with the
        ID in the response. A later write without `ttl`, `lease` or `keepLease` makes the key permanent.
      schema: {$ref: '#/components/schemas/Ttl'}
    lease:
      name: lease
      in: query
      description: |
        Attaches the key to this lease, so that the key is deleted when the lease expires or is revoked. Fails with 404
        `lease_not_found` if the lease does not exist.
      schema: {type: integer, format: int64, minimum: 1}
    keepLease:
      name: keepLease
      in: query
      description: |
        Keeps the key's lease or TTL, without renewing it. Fails with 412 `precondition_failed` if the key does not exist.
        Requires the `read` permission too, and cannot be combined with `ttl`, `lease` or `If-None-Match`.
      schema: {type: string, enum: ['', 'true', 'false']}
    timeout:
      name: timeout
      in: query
      description: The request timeout, such as `500ms` or `2s`. The limit is 60s.
      schema: {type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$', default: 5s}
    prefix:
      name: prefix
      in: query
      description: Selects keys that start with this prefix.
      schema: {type: string}
    start:
      name: start
      in: query
      description: The start of the key range, inclusive.
      schema: {type: string}
    end:
      name: end
      in: query
      description: The end of the key range, exclusive.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: The maximum number of entries per page. When listing keys, folders count as entries.
      schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 100}
    electionsLimit:
      name: limit
      in: query
      description: The maximum number of elections to return.
      schema: {type: integer, format: int32, minimum: 1, maximum: 1000, default: 20}
    local:
      name: local
      in: query
      description: Returns only this server's records, without querying other servers.
      schema: {type: boolean, default: false}
    cursor:
      name: cursor
      in: query
      description: The cursor returned with the previous page. The other parameters must be unchanged.
      schema: {type: string}
    keys:
      name: keys
      in: query
      description: Returns keys without their values.
      schema: {type: string, enum: ['', 'true', 'false']}
    reverse:
      name: reverse
      in: query
      description: Returns keys in descending order.
      schema: {type: string, enum: ['', 'true', 'false']}
    delimiter:
      name: delimiter
      in: query
      description: |
        Groups keys into folders. If a key contains the delimiter after the prefix, only the part up to the delimiter is
        returned. Each such part is listed once in `folders`.
      schema: {type: string}
    count:
      name: count
      in: query
      description: Returns only the number of matching keys. Counting stops at 100,000.
      schema: {type: string, enum: ['', 'true', 'false']}
    since:
      name: since
      in: query
      description: |
        Returns only the keys that were written after this revision, in their current state, and the deleted ones in `deleted`.
        If the pages of a listing have different revisions, list again with the lowest of them here, and apply the result. Repeat
        that until all pages of such a pass have one revision. Fails with 410 if the server's watch buffer does not reach back
        that far; restart the listing then. It cannot be combined with `revision`, `delimiter` or `count`.
      schema: {$ref: '#/components/schemas/Revision'}
    verbose:
      name: verbose
      in: query
      description: Includes the result of each check in the response.
      schema: {type: string, enum: ['', 'true', 'false']}
    ifMatch:
      name: If-Match
      in: header
      description: |
        Requires the key to have one of these ETags, or to exist if the value is `*`. Otherwise the request fails with 412. Weak
        ETags and ETags that are not in Balsa's format never match. A write with an `Idempotency-Key` may specify only one
        revision.
      schema: {type: string}
    ifNoneMatchWrite:
      name: If-None-Match
      in: header
      description: Set to `*` to write the key only if it does not exist.
      schema: {type: string, enum: ['*']}
    ifNoneMatchRead:
      name: If-None-Match
      in: header
      description: |
        The ETags that the client has cached. The server returns 304 if one of them matches the current ETag. Key listings have
        no ETag.
      schema: {type: string}
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: |
        A unique identifier for this write, 1 to 128 bytes of UTF-8. A retry with the same identifier is not applied a second
        time. The value may also be quoted as an HTTP structured field string.
      schema: {type: string}
    writeId:
      name: writeId
      in: query
      description: |
        A cheaper alternative to `Idempotency-Key`, with which it cannot be combined. Choose a random session, send one write at a
        time in it, and raise the sequence number for each. Include a `Kv-Write-Since` received before the first attempt. A retry
        with the same ID returns the first result, or 409 `write_forgotten`, and is never applied a second time.
      schema: {$ref: '#/components/schemas/WriteId'}
    idempotencySince:
      name: Idempotency-Since
      in: header
      description: |
        A store revision (`Kv-Revision`) that the client observed before the first attempt. Send the same value with
        `Idempotency-Key` on every attempt. The write is then applied at most once, regardless of how late it is retried. If the
        server can no longer determine whether the write was applied, it returns 409 `idempotency_key_forgotten`. Without this
        header, a retry is treated as a new write once its idempotency key has been evicted (see `/v1/limits`). In a batch, the
        header applies to every operation that has an `idempotencyKey`.
      schema: {type: string, pattern: '^[0-9]{1,18}$'}
    accept:
      name: Accept
      in: header
      description: |
        Selects the response format: `application/octet-stream` for the raw value, or `application/json`. The default is JSON.
      schema: {type: string}
    userOrRole:
      name: name
      in: path
      required: true
      schema: {$ref: '#/components/schemas/Name'}
  headers:
    WWW-Authenticate:
      description: The authentication scheme. Sent with status 401.
      schema: {type: string, const: Bearer}
    Kv-Revision: {description: The store revision that the response reflects., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Kv-Revision-Optional: {description: The store's revision., schema: {type: string, pattern: '^[0-9]+$'}}
    Kv-Write-Since: {description: "A committed log index for use in a `writeId`.", schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Term: {description: The Raft term of the responding server., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Term-Optional: {description: The Raft term of the responding server., schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Leader: {description: "The ID of the current leader, if known.", schema: {type: string, pattern: '^n[0-9]+$'}}
    Raft-Slow: {description: "Sent by a follower that is clearly slower than the leader, so that clients can prefer another server.", schema: {type: string}}
    Raft-Topology: {description: "The leader and the members, as the JSON of a watch's `topology` event. Sent to an authenticated request with `Raft-Topology: true`, while the server has a leader.", schema: {type: string}}
    Raft-Leader-Url: {description: The leader's advertised URL. A follower sends it if the request asked for forwarding., schema: {type: string}}
    Raft-Node: {description: The ID of the responding server., required: true, schema: {type: string, pattern: '^n[0-9]+$'}}
    Raft-Cluster: {description: "The UUID of the cluster that the server serves, or `none`.", required: true, schema: {type: string, pattern: '^([0-9a-f-]{36}|none)$'}}
    Raft-Consistency: {description: The consistency level used for the read., required: true, schema: {type: string, enum: [linearizable, lease, stale]}}
    Raft-Consistency-Optional: {description: The consistency level used for the read., schema: {type: string, enum: [linearizable, lease, stale]}}
    ETag: {description: "The revision of the last modification, in quotes.", required: true, schema: {type: string, pattern: '^"[0-9]+"$'}}
    ETag-File: {description: A hash of the file's content., required: true, schema: {type: string, pattern: '^"[0-9a-f]{24}"$'}}
    ETag-Read: {description: The key's `modRevision` in quotes. It has the suffix `-raw` if the `Accept` header selected the raw value., required: true, schema: {type: string, pattern: '^"[0-9]+(-raw)?"$'}}
    ETag-Optional: {description: The key's ETag. Sent only in responses for a single key., schema: {type: string, pattern: '^"[0-9]+(-raw)?"$'}}
    No-Cache: {description: Caches must revalidate the response before reusing it., required: true, schema: {type: string, const: no-cache}}
    No-Store: {description: Caches must not store the response., required: true, schema: {type: string, const: no-store}}
    Cache-Control: {description: Set to `no-cache` for successful reads and to `no-store` for errors., schema: {type: string, enum: [no-cache, no-store]}}
    Vary: {description: The response depends on the `Accept` request header., schema: {type: string, const: Accept}}
    X-Content-Type-Options: {description: Disables MIME type sniffing in browsers., schema: {type: string, const: nosniff}}
    Location: {description: The URL to resend the request to., required: true, schema: {type: string}}
    Location-Of-Key: {description: The URL of the new key., required: true, schema: {type: string, pattern: '^/v1/kv'}}
    Retry-After: {description: The number of seconds to wait before retrying., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Retry-After-Optional: {description: The number of seconds to wait before retrying., schema: {type: string, pattern: '^[0-9]+$'}}
    Allow: {description: The supported methods. Sent with status 405., schema: {type: string}}
  responses:
    LeasePage:
      description: A page of leases.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LeasePage'}
    TokenList:
      description: The tokens, without their secrets.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/TokenList'}
    Key:
      description: The key's value and metadata.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
        ETag: {$ref: '#/components/headers/ETag-Read'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/KeyValue'}
        application/octet-stream: {}
    NotModified:
      description: The client's cached value is still current.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
        ETag: {$ref: '#/components/headers/ETag-Read'}
        Vary: {$ref: '#/components/headers/Vary'}
    Listing:
      description: A page of keys, a key count (with `count`), or a single key (with `key`).
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
        ETag: {$ref: '#/components/headers/ETag-Optional'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Listing'}
        application/octet-stream: {}
        application/vnd.balsa.page:
          schema: {$ref: '#/components/schemas/BinaryPage'}
    Versions:
      description: A page of the key's versions.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Versions'}
    History:
      description: The state of the history.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/History'}
    TimedRevision:
      description: The revision and its time.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/TimedRevision'}
    HistoryChanged:
      description: The state of the history after the change.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/History'}
    Written:
      description: The key was written.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
        ETag: {$ref: '#/components/headers/ETag'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Written'}
    Lease:
      description: The lease was created or renewed.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Lease'}
    LeaseFound:
      description: "The lease."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LeaseFound'}
    Held:
      description: The lock was acquired.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LockEntry', required: [fence]}
    Queued:
      description: Another client holds the lock, and the request was added to the queue.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LockEntry', required: [lease]}
    Holder:
      description: The current holder of the lock.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Holder'}
    Holders:
      description: A page of locks and their holders, or a single lock (with `name`).
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Holders'}
    StepDown:
      description: The request was accepted.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/StepDown'}
    LockHistory:
      description: The recent holders of a lock, or a page of those of a prefix.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LockHistory'}
    Deleted:
      description: The number of deleted keys.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Deleted'}
    Appended:
      description: The value was stored under a new sequential key.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
        ETag: {$ref: '#/components/headers/ETag'}
        Location: {$ref: '#/components/headers/Location-Of-Key'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/KeyOnly'}
          example: {key: queue/00000000000000000058, version: 1, createRevision: 58, modRevision: 58}
    TxnResults:
      description: The results of the transaction.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/TxnResults'}
          example:
            succeeded: true
            revision: 58
            results:
              - {key: a, version: 2, createRevision: 57, modRevision: 58}
              - {value: 42, key: n, version: 42, createRevision: 9, modRevision: 58}
    BatchResults:
      description: The result of each operation, in request order.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/BatchResults'}
    Cluster:
      description: The members and the leader of the cluster.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        ETag: {$ref: '#/components/headers/ETag'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Cluster'}
    Elections:
      description: The most recent elections.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Elections'}
    Election:
      description: "The election."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Election'}
    Transferred:
      description: Leadership was transferred.
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Transferred'}
    Limits:
      description: The server's limits.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Limits'}
    Status:
      description: The server's status.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Status'}
    Version:
      description: The server's version.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Version'}
    Probe:
      description: The status is 200 if the check passed and 503 if it failed.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
      content:
        text/plain: {}
    Metrics:
      description: Metrics in the Prometheus text format, or in OpenMetrics format if the `Accept` header requests it.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Vary: {$ref: '#/components/headers/Vary'}
      content:
        text/plain: {}
        application/openmetrics-text: {}
    Moved:
      description: A redirect to the dashboard.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Location: {$ref: '#/components/headers/Location'}
      content:
        text/plain: {}
    DashboardFile:
      description: The requested dashboard file.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        ETag: {$ref: '#/components/headers/ETag-File'}
        Content-Security-Policy: {description: Restricts the dashboard to its own scripts and to same-origin requests., required: true, schema: {type: string}}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
        X-Frame-Options: {schema: {type: string, const: DENY}}
        Referrer-Policy: {schema: {type: string, const: no-referrer}}
        Cross-Origin-Resource-Policy: {schema: {type: string, const: same-origin}}
      content:
        text/html: {}
        text/css: {}
        text/javascript: {}
        image/svg+xml: {}
    DashboardNotModified:
      description: The browser's cached copy is still current.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        ETag: {$ref: '#/components/headers/ETag-File'}
        Content-Security-Policy: {description: Restricts the dashboard to its own scripts and to same-origin requests., required: true, schema: {type: string}}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
        X-Frame-Options: {schema: {type: string, const: DENY}}
        Referrer-Policy: {schema: {type: string, const: no-referrer}}
        Cross-Origin-Resource-Policy: {schema: {type: string, const: same-origin}}
    Servers:
      description: The status of each server that responded.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Servers'}
    OpenApi:
      description: "This document."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
      content:
        application/yaml: {}
    Watch:
      description: A stream of events, each of which matches this schema. With `wait`, the response is a single JSON object.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-Accel-Buffering: {description: "Disables response buffering in nginx, so that events are delivered immediately.", schema: {type: string, const: 'no'}}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/WatchAnswer'}
        text/event-stream:
          schema: {$ref: '#/components/schemas/WatchEvent'}
        application/x-ndjson:
          schema: {$ref: '#/components/schemas/WatchEvent'}
    NotLeader:
      description: This server is not the leader. Resend the request to the URL in `Location`.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Location: {$ref: '#/components/headers/Location'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Busy:
      description: The server is overloaded or the client exceeded a limit. Retry after the delay in `Retry-After`.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Unavailable:
      description: The cluster has no leader, the leader changed, or the server is shutting down.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Retry-After: {$ref: '#/components/headers/Retry-After-Optional'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    ReadProblem:
      description: The key or lease does not exist, or the lock is not held.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Backup:
      description: "The backup."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
      content:
        application/octet-stream:
          schema: {description: "A JSON header line that identifies the cluster, followed by binary data.", type: string, format: binary}
    Access:
      description: The authentication status and the current user's permissions.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Access'}
    AccessTurned:
      description: The new authentication status.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/AccessTurned'}
    Roles:
      description: "All roles."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Roles'}
    Role:
      description: "The role."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Role'}
    Users:
      description: "All users."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Users'}
    User:
      description: "The user."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/User'}
    Token:
      description: The new token and its ID.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Token'}
    Removed:
      description: The `deleted` field is 1 if the item was deleted, or 0 if it did not exist.
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Removed'}
    Problem:
      description: The request failed. The body describes the error.
      headers:
        WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Cluster: {$ref: '#/components/headers/Raft-Cluster'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Raft-Slow: {$ref: '#/components/headers/Raft-Slow'}
        Raft-Topology: {$ref: '#/components/headers/Raft-Topology'}
        Kv-Write-Since: {$ref: '#/components/headers/Kv-Write-Since'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        ETag: {$ref: '#/components/headers/ETag-Optional'}
        Vary: {$ref: '#/components/headers/Vary'}
        Allow: {$ref: '#/components/headers/Allow'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
  # Client generators cannot tell overlapping alternatives apart. Such a schema therefore lists all its properties, and has the
  # alternatives under `then`, which validators check and generators ignore.
  schemas:
    LeasePage:
      type: object
      required: [items, more, revision]
      properties:
        items:
          type: array
          items:
            type: object
            required: [lease, ttlMillis, remainingMillis, keys, owner, lock]
            properties:
              lease: {type: integer, format: int64}
              ttlMillis: {type: integer, format: int64}
              remainingMillis: {type: integer, format: int64}
              keys: {type: integer, format: int64}
              owner: {type: [string, 'null'], description: The user who created the lease.}
              lock: {type: [string, 'null'], description: The lock that this lease holds or is queued for.}
              waiting: {type: boolean, description: True if the lease is waiting in the queue of `lock`; false if it holds the lock or has none.}
        more: {type: boolean}
        cursor: {type: string, description: The cursor for requesting the next page.}
        revision: {type: integer, format: int64}
    TokenList:
      type: object
      required: [items]
      properties:
        items:
          type: array
          items:
            type: object
            required: [id, label, created, expires]
            properties:
              id: {type: string}
              label: {type: string}
              created: {type: [string, 'null'], format: date-time, description: The creation time. Null for a token that was stored without one.}
              expires: {type: [string, 'null'], format: date-time}
    Name: {description: A user name or role name., type: string, pattern: '^(?! )[A-Za-z0-9._@: -]{0,63}[A-Za-z0-9._@:-]$'}
    Access:
      type: object
      additionalProperties: false
      required: [enabled, user, roles, grants, cluster]
      properties:
        enabled: {type: boolean}
        user: {description: "The authenticated user, or null if the request has no valid credentials.", type: [string, 'null']}
        roles: {type: array, items: {$ref: '#/components/schemas/Name'}}
        grants: {description: "The caller's permissions on keys and locks. While authentication is disabled, every caller has all permissions.", type: array, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {description: The caller's cluster permission level., type: [string, 'null'], enum: [view, backup, operate, null]}
    AccessTurn:
      type: object
      additionalProperties: false
      required: [enabled]
      properties:
        enabled: {type: boolean}
    AccessTurned:
      type: object
      additionalProperties: false
      required: [enabled]
      properties:
        enabled: {type: boolean}
        user: {description: The user that the token belongs to., type: string, const: operator}
        token: {description: The operator's token. Present only if this request enabled authentication., type: string, pattern: '^balsa_[A-Za-z0-9_-]{43}$'}
    Grant:
      type: object
      additionalProperties: false
      required: [rights]
      if: {type: object}
      then:
        anyOf: [{required: [prefix]}, {required: [key]}]
      properties:
        key:
          description: >-
            The only key or lock name that the grant covers. In responses, such a grant also has a `prefix`, which is the key
            followed by U+0000 and `(exact key)`. A request may send either field, or both.
          type: string
          minLength: 1
        prefix: {description: The prefix of the keys and lock names that the grant covers. An empty prefix covers all of them., type: string}
        rights: {type: array, minItems: 1, items: {enum: [read, write, lock, watch]}}
    RoleDraft:
      type: object
      additionalProperties: false
      properties:
        grants: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {type: [string, 'null'], enum: [view, backup, operate, null]}
    Role:
      type: object
      additionalProperties: false
      required: [name, grants, cluster]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {type: [string, 'null'], enum: [view, backup, operate, null]}
    Roles:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Role'}}
    UserDraft:
      type: object
      additionalProperties: false
      required: [roles]
      properties:
        roles: {type: array, maxItems: 32, items: {$ref: '#/components/schemas/Name'}}
    User:
      type: object
      additionalProperties: false
      required: [name, roles, tokens]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        roles: {type: array, items: {$ref: '#/components/schemas/Name'}}
        tokens: {description: The IDs of the user's tokens. An ID cannot be used to authenticate., type: array, items: {type: string, pattern: '^[0-9a-f]{16}$'}}
    Users:
      type: object
      additionalProperties: false
      required: [items]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/User'}}
    Token:
      type: object
      additionalProperties: false
      required: [id, token]
      properties:
        id: {type: string, pattern: '^[0-9a-f]{16}$'}
        token: {type: string, pattern: '^balsa_[A-Za-z0-9_-]{43}$'}
    Removed:
      type: object
      additionalProperties: false
      required: [deleted]
      properties:
        deleted: {type: integer, format: int32, minimum: 0, maximum: 1}
    Revision: {type: integer, format: int64, minimum: 0}
    Ttl: {description: "The time to live, from `1s` to `365d`.", type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$'}
    Lease:
      type: object
      additionalProperties: false
      required: [lease, ttlMillis]
      properties:
        lease: {description: The lease ID., type: integer, format: int64, minimum: 1}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
        grantedTtlMillis: {description: "The full TTL, if a delay has reduced `ttlMillis`.", type: integer, format: int64, minimum: 1000}
    LeaseFound:
      type: object
      additionalProperties: false
      required: [lease, ttlMillis, remainingMillis, keys]
      properties:
        lease: {type: integer, format: int64, minimum: 1}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
        remainingMillis: {type: integer, format: int64, minimum: 1}
        keys: {description: The number of keys attached to the lease., type: integer, format: int64, minimum: 0}
    LockEntry:
      description: An acquired lock, which has `fence`, or an entry in a lock's queue, which has `lease`.
      type: object
      additionalProperties: false
      required: [name, ttlMillis]
      maxProperties: 3
      properties:
        name: {type: string, minLength: 1}
        fence: {description: The fencing token to send in `If-Fence`. It is also the ID of the lease to renew., type: integer, format: int64, minimum: 1}
        lease: {description: "The lease ID of the queue entry, which the client must renew. It becomes the fencing token when the lock is acquired.", type: integer, format: int64, minimum: 1}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
    Holder:
      type: object
      additionalProperties: false
      required: [name, fence, value, ttlMillis, remainingMillis]
      properties:
        name: {type: string, minLength: 1}
        fence: {type: integer, format: int64, minimum: 1}
        value: {description: The value that the holder supplied when it requested the lock., type: string}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
        remainingMillis: {description: The time until the lock expires unless it is renewed., type: integer, format: int64, minimum: 1}
        queue:
          description: |
            The waiters in queue order, if `queue` was requested. Up to 1,000 are returned, or 10 per lock when listing locks.
          type: array
          items: {$ref: '#/components/schemas/Waiter'}
        queueIsLonger: {description: True if the list of waiters is truncated. Present only if `queue` was requested., type: boolean}
    AcquireLockRequest:
      type: object
      additionalProperties: false
      required: [ttl]
      properties:
        ttl: {$ref: '#/components/schemas/Ttl'}
        value: {description: "Holder information that other clients can read, such as an address. At most 1,024 bytes.", type: [string, 'null']}
    Waiter:
      type: object
      additionalProperties: false
      required: [lease, value, ttlMillis, remainingMillis]
      properties:
        lease: {description: The lease ID of the queue entry. It becomes the fencing token when the lock is acquired., type: integer, format: int64, minimum: 1}
        value: {description: The value that the waiter supplied when it requested the lock., type: string}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
        remainingMillis: {description: The time until the queue entry expires unless it is renewed., type: integer, format: int64, minimum: 1}
    Holders:
      type: object
      additionalProperties: false
      description: A page of locks, or the fields of a `Holder` with the parameter `name`.
      minProperties: 3
      dependentRequired:
        items: [more, revision]
        name: [fence, value, ttlMillis, remainingMillis]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Holder'}}
        more: {type: boolean}
        cursor: {type: string}
        revision: {$ref: '#/components/schemas/Revision'}
        name: {type: string, minLength: 1}
        fence: {type: integer, format: int64, minimum: 1}
        value: {type: string}
        ttlMillis: {type: integer, format: int64, minimum: 1000}
        remainingMillis: {type: integer, format: int64, minimum: 1}
        queue: {type: array, items: {$ref: '#/components/schemas/Waiter'}}
        queueIsLonger: {type: boolean}
    StepDown:
      type: object
      additionalProperties: false
      required: [name, fence, ended]
      properties:
        name: {type: string}
        fence: {$ref: '#/components/schemas/Revision'}
        ended: {description: Whether the hold has ended. There is then a `successor` unless the lock is free., type: boolean}
        successor: {$ref: '#/components/schemas/Holder'}
    LockHistory:
      type: object
      additionalProperties: false
      required: [server, completeSince, holders]
      properties:
        name: {description: Present only with the parameter `name`., type: string}
        server: {$ref: '#/components/schemas/NodeId'}
        completeSince: {description: Every holder that ended after this time is listed., type: string, format: date-time}
        holders: {type: array, items: {$ref: '#/components/schemas/Hold'}}
        knownTimes:
          description: With `prefix`, the number of start and end times on all pages. The server with the most has the most complete history.
          type: integer
          format: int32
        more: {description: Present only with `prefix`., type: boolean}
        cursor: {description: The cursor for requesting the next page. Present only if `more` is true., type: string}
    Hold:
      type: object
      additionalProperties: false
      required: [fence, value, user, start, end, state, endedBy]
      properties:
        name: {description: The name of the lock. Present only with `prefix`., type: string}
        fence: {$ref: '#/components/schemas/Revision'}
        value: {type: string}
        user: {description: Null if authentication was off., type: [string, 'null']}
        start: {description: "On this server's clock. Null if it did not observe the time, as after a restart.", type: [string, 'null'], format: date-time}
        end: {description: "Null while the lock is held, or if this server did not observe the time.", type: [string, 'null'], format: date-time}
        state:
          description: |
            `revoked` means that another user released the lock or revoked its lease. `abandoned` means that a server released it,
            because the waiting client had disconnected or lost its permission. Without authentication, both appear as `released`.
            `unknown` means that the hold has ended, but this server did not see how.
          type: string
          enum: [held, released, expired, revoked, abandoned, unknown]
        endedBy: {description: "The user whose request ended the hold, if any.", type: [string, 'null']}
        askedToStepDown: {type: boolean}
        askedBy: {description: "The user who asked the holder to step down, if any.", type: [string, 'null']}
        reportedCause: {description: "The holder's own account, if any: `resigned`, `exited`, `failed`, `check_failed`, `time_limit` or `not_renewed`.", type: [string, 'null']}
        reportedText: {description: The holder's own words., type: [string, 'null']}
    NodeId: {type: string, pattern: '^n[1-9][0-9]*$'}
    KeyValue:
      type: object
      additionalProperties: false
      required: [key, value, encoding, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        value: {type: string}
        encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
        version: {description: Starts at 1 when the key is created and increases by one with each write., type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
    KeyEncoding: {description: The encoding of `key`. Responses include it only if the key is not valid UTF-8. The default is `utf8`., type: string, enum: [utf8, base64]}
    WatchEvent:
      type: object
      required: [type]
      properties:
        type: {type: string, enum: [put, delete, lock, progress, compacted, no-leader, heartbeat, topology, page]}
        revision: {$ref: '#/components/schemas/Revision'}
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        value: {description: "The value of the key, or the value that the holder of the lock supplied.", type: string}
        encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
        version: {type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
        previous: {$ref: '#/components/schemas/PreviousInEvent'}
        more: {description: Present and true if more events of the same revision or of the initial state follow. Do not resume a watch from this event., type: boolean}
        expired: {description: True if the key was deleted because its lease expired., type: boolean}
        name: {type: string, minLength: 1}
        fence: {description: "The holder's fencing token, or 0 if the lock is free.", type: integer, format: int64, minimum: 0}
        oldest: {description: The oldest revision that a watch can start from., type: integer, format: int64, minimum: 1}
        slow: {description: Present and true if this server is clearly slower than the leader., type: boolean}
        term: {description: The Raft term of the leader., type: integer, format: int64, minimum: 0}
        leaderUrl: {description: The leader's advertised URL., type: [string, 'null']}
        memberUrls: {description: The advertised URLs of the members., type: array, items: {type: string}}
        clusterId: {type: string}
        page: {description: A `BinaryPage` in base64. Its revision and cursor have no meaning here., type: string}
      if: {type: object}
      then:
        properties: {more: {const: true}}
        oneOf:
          - title: A key was written or is part of the initial state
            required: [type, revision, key, value, encoding, version, createRevision, modRevision]
            propertyNames: {enum: [type, revision, key, keyEncoding, value, encoding, version, createRevision, modRevision, lease, previous, more]}
            properties: {type: {const: put}}
          - title: A key was deleted
            required: [type, revision, key]
            propertyNames: {enum: [type, revision, key, keyEncoding, expired, previous, more]}
            properties: {type: {const: delete}}
          - title: A lock changed holder or is part of the initial state
            required: [type, revision, name, fence, value]
            propertyNames: {enum: [type, revision, name, fence, value, more]}
            properties: {type: {const: lock}}
          - title: All changes up to this revision were delivered
            required: [type, revision]
            propertyNames: {enum: [type, revision, slow]}
            properties: {type: {const: progress}}
          - title: The watch missed changes that are no longer available
            required: [type, oldest]
            propertyNames: {enum: [type, oldest]}
            properties: {type: {const: compacted}}
          - title: The server has no contact with a leader
            required: [type]
            propertyNames: {enum: [type]}
            properties: {type: {const: no-leader}}
          - title: The server is running; sent only with Watch-Heartbeat
            required: [type]
            propertyNames: {enum: [type]}
            properties: {type: {const: heartbeat}}
          - title: Keys of the initial state; sent only with Watch-Pages
            required: [type, page]
            propertyNames: {enum: [type, page]}
            properties: {type: {const: page}}
          - title: The leader and the members; sent only with Raft-Topology
            required: [type, term, leaderUrl, memberUrls, clusterId]
            propertyNames: {enum: [type, term, leaderUrl, memberUrls, clusterId]}
            properties: {type: {const: topology}}
    PreviousInEvent:
      description: |
        The key before this change, or null if it did not exist. Sent with `?previous`, except for the initial state, for
        changes that history did not record, and after the first 2 MiB of a long poll's response.
      oneOf:
        - $ref: '#/components/schemas/KeyValue'
        - type: 'null'
    Versions:
      type: object
      additionalProperties: false
      required: [items, more, oldest, revision]
      properties:
        items:
          type: array
          maxItems: 1000
          items:
            type: object
            additionalProperties: false
            required: [type, revision, key]
            properties:
              type: {type: string, enum: [put, delete]}
              revision: {$ref: '#/components/schemas/Revision'}
              key: {type: string, minLength: 1}
              keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
              value: {description: Omitted for a delete and with the parameter `keys`., type: string}
              encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
              version: {type: integer, format: int64, minimum: 1}
              createRevision: {$ref: '#/components/schemas/Revision'}
              modRevision: {$ref: '#/components/schemas/Revision'}
              lease: {description: The ID of the lease that the key was attached to. An etcd lease can have a negative ID., type: integer, format: int64}
              leaseEnded: {description: True if that lease no longer exists., type: boolean}
              expired: {description: True if the key was deleted because its lease expired., type: boolean}
              time: {description: When the change happened. Absent if unknown., type: string, format: date-time}
        more: {type: boolean}
        cursor: {description: The cursor for requesting the next page. Present only if `more` is true., type: string, pattern: '^[A-Za-z0-9_-]+$'}
        oldest: {description: The oldest readable revision., type: integer, format: int64, minimum: 0}
        revision: {$ref: '#/components/schemas/Revision'}
    TimedRevision:
      type: object
      additionalProperties: false
      required: [revision]
      properties:
        revision: {$ref: '#/components/schemas/Revision'}
        time: {description: When the last change up to this revision happened. Absent if unknown., type: string, format: date-time}
    History:
      description: While history is disabled, only `enabled` and `revision` are present.
      type: object
      additionalProperties: false
      required: [enabled, revision]
      properties:
        enabled: {type: boolean}
        maxBytes: {description: The size limit., type: integer, format: int64, minimum: 1}
        maxAgeMillis: {description: The age limit., type: integer, format: int64, minimum: 1}
        bytes: {description: The current size., type: integer, format: int64, minimum: 0}
        oldest: {description: The oldest readable revision., type: integer, format: int64, minimum: 0}
        oldestAgeMillis: {description: "The age of the oldest change, to about 10 seconds, or 0 if there is none.", type: integer, format: int64, minimum: 0}
        revision: {$ref: '#/components/schemas/Revision'}
    HistorySettings:
      type: object
      additionalProperties: false
      required: [enabled]
      properties:
        enabled: {type: boolean}
        maxBytes: {description: "The size limit, at most a quarter of the server's `--state-map-gb`. If omitted, it is unchanged, or 256 MiB when history is first enabled.", type: integer, format: int64, minimum: 1048576, maximum: 4294967296}
        maxAge: {description: "The age limit, from `1s` to `365d`, such as `90m` or `7d`. If omitted, it is unchanged, or `24h` when history is first enabled.", type: string, pattern: '^([0-9]{1,9}(\.[0-9]{1,9})?(ms|s|m|h|d)){1,5}$'}
    Compaction:
      type: object
      additionalProperties: false
      required: [revision]
      properties:
        revision:
          oneOf:
            - $ref: '#/components/schemas/Revision'
            - {type: string, const: now}
    RevisionAdvance:
      type: object
      additionalProperties: false
      required: [revision]
      properties:
        revision: {description: At most the current Unix time in microseconds., type: integer, format: int64, minimum: 0}
    WatchAnswer:
      type: object
      additionalProperties: false
      required: [events, next]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/WatchEvent'}}
        next: {description: The revision to pass as `from` in the next request., type: integer, format: int64, minimum: 1}
    KeyOnly:
      type: object
      additionalProperties: false
      required: [key, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        version: {type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
    Previous:
      description: The previous state of the key, or null if it did not exist. Present only with `?prev`.
      oneOf:
        - type: 'null'
        - $ref: '#/components/schemas/KeyValue'
    Written:
      type: object
      additionalProperties: false
      required: [key, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        version: {type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
        prev: {$ref: '#/components/schemas/Previous'}
    Deleted:
      type: object
      additionalProperties: false
      required: [deleted, revision]
      properties:
        deleted: {type: integer, format: int64, minimum: 0}
        revision: {$ref: '#/components/schemas/Revision'}
        prev: {$ref: '#/components/schemas/Previous'}
    DeletedKey:
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
    ListedKey:
      description: A key in a listing. With the parameter `keys`, it has no `value` and `encoding`.
      type: object
      additionalProperties: false
      required: [key, version, createRevision, modRevision]
      dependentRequired: {value: [encoding], encoding: [value]}
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        value: {type: string}
        encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
        version: {description: Starts at 1 when the key is created and increases by one with each write., type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
    Listing:
      description: A page of keys, their number with the parameter `count`, or a single key with the parameter `key`.
      type: object
      properties:
        items:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/ListedKey'}
        deleted:
          description: The keys that were deleted after the revision `since`. Present only with that parameter. They count toward `limit`.
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/DeletedKey'}
        folders:
          type: array
          items: {type: string, minLength: 1}
        binaryFolders:
          description: The folders that are not valid UTF-8, in base64. Present only if there are any.
          type: array
          items: {type: string, minLength: 1}
        more: {type: boolean}
        cursor: {description: The cursor for requesting the next page. Present only if `more` is true., type: string, pattern: '^[A-Za-z0-9_-]+$'}
        revision: {$ref: '#/components/schemas/Revision'}
        count: {type: integer, format: int32, minimum: 0, maximum: 100000}
        capped: {description: True if counting stopped at the limit and more keys exist., type: boolean}
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        value: {type: string}
        encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
        version: {description: Starts at 1 when the key is created and increases by one with each write., type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
      if: {type: object}
      then:
        oneOf:
          - $ref: '#/components/schemas/Page'
          - $ref: '#/components/schemas/Count'
          - $ref: '#/components/schemas/KeyValue'
    Page:
      type: object
      additionalProperties: false
      required: [items, more, revision]
      properties:
        items:
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/ListedKey'}
        deleted:
          description: The keys that were deleted after the revision `since`. Present only with that parameter. They count toward `limit`.
          type: array
          maxItems: 1000
          items: {$ref: '#/components/schemas/DeletedKey'}
        folders:
          type: array
          items: {type: string, minLength: 1}
        binaryFolders:
          description: The folders that are not valid UTF-8, in base64. Present only if there are any.
          type: array
          items: {type: string, minLength: 1}
        more: {type: boolean}
        cursor: {description: The cursor for requesting the next page. Present only if `more` is true., type: string, pattern: '^[A-Za-z0-9_-]+$'}
        revision: {$ref: '#/components/schemas/Revision'}
    Count:
      type: object
      additionalProperties: false
      required: [count, capped, revision]
      properties:
        count: {type: integer, format: int32, minimum: 0, maximum: 100000}
        capped: {description: True if counting stopped at the limit and more keys exist., type: boolean}
        revision: {$ref: '#/components/schemas/Revision'}
    Batch:
      type: object
      additionalProperties: false
      required: [operations]
      properties:
        operations:
          type: array
          maxItems: 1024
          items:
            oneOf:
              - $ref: '#/components/schemas/BatchPut'
              - $ref: '#/components/schemas/BatchGet'
              - $ref: '#/components/schemas/BatchDelete'
              - $ref: '#/components/schemas/BatchAppend'
              - $ref: '#/components/schemas/BatchTxn'
              - $ref: '#/components/schemas/BatchGrant'
              - $ref: '#/components/schemas/BatchKeepAlive'
              - $ref: '#/components/schemas/BatchRevoke'
              - $ref: '#/components/schemas/BatchLock'
              - $ref: '#/components/schemas/BatchUnlock'
    BinaryBatch:
      description: |
        A batch whose values need no escaping or base64. The fields, limits and errors are those of `Batch`, and the response
        is JSON.

        The body is the four ASCII characters `#BB1`, the number of operations (4 bytes), and the operations. An operation is
        the number of its fields (1 byte) and the fields, in any order. A field is a tag (1 byte), the length of its content
        (4 bytes), and the content. Numbers are big-endian.

        The tags are 1 `op`, 2 `key`, 3 `value`, 4 `ifMatch`, 5 `ifNoneMatch`, 6 `idempotencyKey`, 7 `ttl`, 8 `lease`,
        9 `fence`, 10 `writeId`, 11 `prefix`, 12 `name`, 13 `txn` and 14 `queue`. `value` holds any bytes, and `writeId` 32.
        `lease` is a number of 8 bytes. `ifMatch` and `ifNoneMatch` are a revision of 8 bytes, or empty for `*`. `txn` is JSON, and
        `queue` is empty. The other fields are UTF-8 text.
      type: string
      format: binary
    BinaryPage:
      description: |
        A page whose keys and values need no escaping or base64, for a request with `Accept: application/vnd.balsa.page`. A request
        with `count`, `delimiter` or `since` always gets JSON.

        The body is the four ASCII characters `#BP1`, the revision (8 bytes), the cursor, the number of items (4 bytes), and the
        items. An item is the key, the value, and `version`, `createRevision`, `modRevision` and `lease` (8 bytes each). The cursor,
        a key and a value each start with their length (4 bytes). The last page has an empty cursor. Numbers are big-endian.
      type: string
      format: binary
    BatchPut:
      type: object
      additionalProperties: false
      required: [op, key, value]
      properties:
        op: {type: string, const: put}
        key: {type: string, minLength: 1}
        value: {type: string}
        encoding: {description: The encoding of `value`. The default is `utf8`., type: string, enum: [utf8, base64]}
        ifMatch: {$ref: '#/components/schemas/Match'}
        ifNoneMatch: {description: Writes the key only if it does not exist., type: string, const: '*'}
        ttl: {$ref: '#/components/schemas/Ttl'}
        lease: {description: The ID of the lease that the key is attached to., type: integer, format: int64, minimum: 1}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
        writeId: {$ref: '#/components/schemas/WriteId'}
    BatchGet:
      type: object
      additionalProperties: false
      required: [op, key]
      properties:
        op: {type: string, const: get}
        key: {type: string, minLength: 1}
        ifMatch: {$ref: '#/components/schemas/Match'}
        ifNoneMatch: {$ref: '#/components/schemas/Match'}
    BatchDelete:
      type: object
      additionalProperties: false
      required: [op, key]
      properties:
        op: {type: string, const: delete}
        key: {type: string, minLength: 1}
        ifMatch: {$ref: '#/components/schemas/Match'}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
        writeId: {$ref: '#/components/schemas/WriteId'}
    BatchAppend:
      type: object
      additionalProperties: false
      required: [op, prefix, value]
      properties:
        op: {type: string, const: append}
        prefix: {type: string, minLength: 1}
        value: {type: string}
        encoding: {description: The encoding of `value`. The default is `utf8`., type: string, enum: [utf8, base64]}
        ttl: {$ref: '#/components/schemas/Ttl'}
        lease: {type: integer, format: int64, minimum: 1}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
        writeId: {$ref: '#/components/schemas/WriteId'}

    BatchTxn:
      type: object
      additionalProperties: false
      required: [op, txn]
      properties:
        op: {type: string, const: txn}
        txn: {$ref: '#/components/schemas/Txn'}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
        writeId: {$ref: '#/components/schemas/WriteId'}

    BatchGrant:
      type: object
      additionalProperties: false
      required: [op, ttl]
      properties:
        op: {type: string, const: grant}
        ttl: {$ref: '#/components/schemas/Ttl'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}

    BatchRevoke:
      type: object
      additionalProperties: false
      required: [op, lease]
      properties:
        op: {type: string, const: revoke}
        lease: {type: integer, format: int64, minimum: 1}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}

    BatchLock:
      type: object
      additionalProperties: false
      required: [op, name, ttl]
      properties:
        op: {type: string, const: lock}
        name: {type: string, minLength: 1}
        ttl: {$ref: '#/components/schemas/Ttl'}
        value: {description: What other clients see while the lock is held., type: string}
        queue: {description: "Joins the queue if the lock is held, with the status 202.", type: boolean}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}

    BatchUnlock:
      type: object
      additionalProperties: false
      required: [op, fence]
      properties:
        op: {type: string, const: unlock}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}

    BatchKeepAlive:
      type: object
      additionalProperties: false
      required: [op, lease]
      properties:
        op: {type: string, const: keepalive}
        lease: {type: integer, format: int64, minimum: 1}
    Fence: {description: "A lock name and a fencing token in the form `NAME=FENCE`, as in `If-Fence`. The operation is applied only if the lock is held with that token.", type: string, pattern: '^.+=[1-9][0-9]{0,17}$'}
    Txn:
      type: object
      additionalProperties: false
      if: {type: object}
      then:
        anyOf:
          - required: [then]
          - required: [else]
      properties:
        if:
          type: [array, 'null']
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnCondition'}
        then:
          type: [array, 'null']
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnOperation'}
        else:
          type: [array, 'null']
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnOperation'}
    TxnCondition:
      description: >-
        Compares one attribute of a key, or of every key with a prefix. The version and revisions of a missing key are 0,
        and it fails every comparison of values. A prefix without keys is judged like a missing key. Values are compared
        as bytes, not as numbers, so `"2"` is greater than `"100"`. `count` compares the number of keys with a prefix.
        With `lock`, the condition tests that lock instead; see `fence` and `value`.
      type: object
      additionalProperties: false
      if: {type: object}
      then:
        if: {required: [lock]}
        then:
          propertyNames: {enum: [lock, fence, value, encoding]}
          anyOf:
            - required: [fence]
            - required: [value]
        else:
          not: {required: [fence]}
          anyOf:
            - required: [key]
            - required: [prefix]
          oneOf:
            - required: [modRevision]
            - required: [createRevision]
            - required: [version]
            - {required: [value], not: {required: [count]}}
            - required: [exists]
            - required: [count, prefix]
      properties:
        lock: {description: The name of a lock., type: string, minLength: 1}
        fence:
          description: |
            The lock must be held with this fencing token, or be free if that is 0. With `value`, it is instead the lease ID of a
            queue entry, up to which the holder and all waiters must have that value. If it is 0 or absent, the whole queue
            must have the value, or be empty. At most 64 entries are examined, and a longer queue fails the condition.
          type: integer
          format: int64
          minimum: 0
        count:
          description: The number of keys with the prefix. With `value`, the first `count` + 1 of those keys must also have that value.
          type: integer
          format: int64
          minimum: 0
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        prefix: {type: string, minLength: 1}
        compare: {description: How the stored attribute must relate to the given one. The default is `=`., type: string, enum: ['=', '!=', '<', '>']}
        modRevision: {$ref: '#/components/schemas/Revision'}
        createRevision: {$ref: '#/components/schemas/Revision'}
        version: {type: integer, format: int64, minimum: 0}
        value: {type: string}
        encoding: {description: The encoding of `value`. The default is `utf8`., type: string, enum: [utf8, base64]}
        exists: {type: boolean}
    TxnOperation:
      type: object
      additionalProperties: false
      minProperties: 1
      maxProperties: 1
      properties:
        put:
          type: object
          additionalProperties: false
          required: [key, value]
          properties:
            key: {type: string, minLength: 1}
            keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
            value: {type: string}
            encoding: {description: The encoding of `value`. The default is `utf8`., type: string, enum: [utf8, base64]}
            lease: {description: The ID of the lease that the key is attached to., type: integer, format: int64, minimum: 1}
            keepLease:
              description: |
                Keeps the key's lease or TTL, and counts as a read of the old value. If the key does not exist, the transaction
                fails with 412 `precondition_failed`. Cannot be combined with `lease`.
              type: boolean
        delete:
          description: Deletes a key, or all keys with a prefix.
          type: object
          additionalProperties: false
          properties:
            key: {type: string, minLength: 1}
            keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
            prefix: {type: string, minLength: 1}
          if: {required: [prefix]}
          then: {maxProperties: 1}
          else: {required: [key]}
        list:
          type: object
          additionalProperties: false
          required: [prefix]
          properties:
            prefix: {type: string, minLength: 1}
            limit: {description: The most keys to return., type: integer, format: int64, minimum: 1}
        append:
          description: |
            Creates the key that is the prefix followed by the transaction's revision. A branch can append to each prefix once.
            At most one of `lease`, `ttl` and `grant` is allowed, and only one append of a branch can have `ttl` or `grant`.
            `grant` attaches the key to a new lease with that TTL, as if it had been granted. Unlike a key's own TTL, such a
            lease does not end with its key, and does not survive a restore. The result has the lease's ID.
          type: object
          additionalProperties: false
          required: [prefix, value]
          properties:
            prefix: {type: string, minLength: 1}
            value: {type: string}
            encoding: {description: The encoding of `value`. The default is `utf8`., type: string, enum: [utf8, base64]}
            lease: {description: The ID of the lease that the key is attached to., type: integer, format: int64, minimum: 1}
            ttl: {$ref: '#/components/schemas/Ttl'}
            grant: {$ref: '#/components/schemas/Ttl'}
        unlock:
          description: |
            Removes the holder or a waiter from a lock's queue, at most once per branch. The transaction fails with 409 `fence_lost`
            if there is no such entry, and with 412 `precondition_failed` if keys are attached to its lease.
          type: object
          additionalProperties: false
          required: [lock, fence]
          properties:
            lock: {type: string, minLength: 1}
            fence: {description: The lease ID of the entry., type: integer, format: int64, minimum: 0}
        get: {$ref: '#/components/schemas/TxnKey'}
        incr:
          type: object
          additionalProperties: false
          required: [key]
          properties:
            key: {type: string, minLength: 1}
            keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
            by: {description: "The amount to add, which may be negative.", type: integer, format: int64, default: 1}
    TxnKey:
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
    TxnResults:
      type: object
      additionalProperties: false
      required: [succeeded, revision, results]
      properties:
        succeeded: {description: True if all conditions were met., type: boolean}
        revision: {$ref: '#/components/schemas/Revision'}
        results:
          type: array
          maxItems: 128
          items:
            oneOf:
              - type: 'null'
              - $ref: '#/components/schemas/TxnResult'
    TxnResult:
      description: The result of one operation, or null for a `get` of a key that does not exist.
      type: object
      properties:
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        value: {description: 'A string for `get`, and a 64-bit integer for `incr`.'}
        encoding: {description: The encoding of `value`., type: string, enum: [utf8, base64]}
        version: {description: Starts at 1 when the key is created and increases by one with each write., type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
        deleted: {type: integer, format: int64, minimum: 0}
        revision: {$ref: '#/components/schemas/Revision'}
        items: {type: array, items: {$ref: '#/components/schemas/KeyValue'}}
        count: {type: integer, format: int64, minimum: 0}
      if: {type: object}
      then:
        oneOf:
          - $ref: '#/components/schemas/KeyValue'
          - $ref: '#/components/schemas/KeyOnly'
          - $ref: '#/components/schemas/Deleted'
          - $ref: '#/components/schemas/Incremented'
          - description: The result of a `list`.
            type: object
            additionalProperties: false
            required: [items, count]
            properties:
              items: {type: array, items: {$ref: '#/components/schemas/KeyValue'}}
              count: {description: "The number of keys with the prefix, regardless of the limit.", type: integer, format: int64, minimum: 0}
    Incremented:
      type: object
      additionalProperties: false
      required: [value, key, version, createRevision, modRevision]
      properties:
        value: {description: The value after the increment., type: integer, format: int64}
        key: {type: string, minLength: 1}
        keyEncoding: {$ref: '#/components/schemas/KeyEncoding'}
        version: {type: integer, format: int64, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
    Match:
      description: A `modRevision` to match, or `*` to match any existing key.
      oneOf:
        - {type: integer, format: int64, minimum: 1}
        - {type: string, const: '*'}
    IdempotencyKey: {description: "A unique identifier that makes this write safe to retry, 1 to 128 bytes of UTF-8.", type: string, minLength: 1}
    WriteId: {description: "A session (16 bytes), a sequence number (8) and a `Kv-Write-Since` (8), big-endian and in hexadecimal.", type: string, pattern: '^[0-9a-fA-F]{64}$'}
    BatchResults:
      type: object
      additionalProperties: false
      required: [results]
      properties:
        results:
          type: array
          maxItems: 1024
          items:
            type: object
            required: [status]
            properties:
              status: {description: The HTTP status that the operation would return as a standalone request., type: integer, format: int32}
              retryAfter: {description: The number of seconds to wait before retrying a failed operation., type: integer, format: int64, minimum: 0}
              location: {description: The URL of the leader's batch endpoint. Present if `status` is 307., type: string}
              key: {type: string, minLength: 1}
              version: {type: integer, format: int64, minimum: 1}
              createRevision: {$ref: '#/components/schemas/Revision'}
              modRevision: {$ref: '#/components/schemas/Revision'}
              lease: {description: The ID of the lease that the key is attached to. An etcd lease can have a negative ID., type: integer, format: int64}
              value: {type: string}
              encoding: {type: string, enum: [utf8, base64]}
              deleted: {type: integer, format: int64, minimum: 0}
              revision: {$ref: '#/components/schemas/Revision'}
              ttlMillis: {type: integer, format: int64, minimum: 1000}
              grantedTtlMillis: {description: "The full TTL, if a delay has reduced `ttlMillis`.", type: integer, format: int64, minimum: 1000}
              type: {type: string, pattern: '^urn:balsa:problem:[a-z_]+$'}
              title: {type: string}
              detail: {type: string}
              code: {$ref: '#/components/schemas/Problem/properties/code'}
              retryable: {type: boolean}
              outcome: {type: string, enum: [not_applied, unknown]}
              leader: {$ref: '#/components/schemas/NodeId'}
              limit: {type: integer, format: int64, minimum: 0}
              actual: {type: integer, format: int64, minimum: 0}
              holder: {type: integer, format: int64, minimum: 0}
              name: {type: string, minLength: 1}
              fence: {type: integer, format: int64, minimum: 1}
              succeeded: {type: boolean}
              results: {$ref: '#/components/schemas/TxnResults/properties/results'}
            if: {type: object}
            then:
              oneOf:
                - title: Successful put or append
                  required: [key, version, createRevision, modRevision]
                  propertyNames: {enum: [status, key, version, createRevision, modRevision, lease]}
                  properties: {status: {enum: [200, 201]}}
                - title: Successful get
                  required: [key, value, encoding, version, createRevision, modRevision]
                  propertyNames: {enum: [status, key, value, encoding, version, createRevision, modRevision, lease]}
                  properties: {status: {const: 200}}
                - title: "Successful delete, revoke or unlock"
                  required: [deleted, revision]
                  propertyNames: {enum: [status, deleted, revision]}
                  properties: {status: {const: 200}}
                - title: Successful grant or lease renewal
                  required: [lease, ttlMillis]
                  propertyNames: {enum: [status, lease, ttlMillis, grantedTtlMillis]}
                  properties: {status: {enum: [200, 201]}}
                - title: Executed transaction
                  required: [succeeded, revision, results]
                  propertyNames: {enum: [status, succeeded, revision, results]}
                  properties: {status: {const: 200}}
                - title: Acquired lock
                  required: [name, fence, ttlMillis]
                  propertyNames: {enum: [status, name, fence, ttlMillis]}
                  properties: {status: {const: 201}}
                - title: Queue entry of a lock
                  required: [name, lease, ttlMillis]
                  propertyNames: {enum: [status, name, lease, ttlMillis]}
                  properties: {status: {const: 202}}
                - title: Value not modified
                  propertyNames: {enum: [status]}
                  properties: {status: {const: 304}}
                - title: Failed operation
                  required: [type, title, detail, code, retryable, outcome]
                  propertyNames: {enum: [type, title, status, detail, code, retryable, outcome, leader, limit, actual, holder, value, modRevision, retryAfter, location]}
                  properties: {status: {anyOf: [{const: 307}, {minimum: 400}]}}
    Cluster:
      type: object
      additionalProperties: false
      required: [clusterId, leader, leaderUrl, term, membershipRevision, failureTolerance, members]
      properties:
        clusterId: {type: string}
        clusterUuid: {type: [string, 'null'], description: "The cluster's unique identity, or null if this server does not know it yet."}
        leader: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        leaderUrl: {type: [string, 'null']}
        term: {type: integer, format: int64, minimum: 0}
        membershipRevision: {description: A revision number that changes with every membership change., type: integer, format: int64, minimum: 0}
        failureTolerance: {description: The number of voter failures that the cluster can tolerate when all voters are up., type: integer, format: int64, minimum: 0}
        currentFailureTolerance:
          description: |
            The number of additional voter failures that the cluster can currently tolerate. Only members that are `up`, or
            `slow` by less than 500 ms, are counted, and a broken link between followers lowers the number. It is 0 if there is no leader.
          type: integer
          format: int64
          minimum: 0
        health:
          description: |
            The overall health of the cluster.

            * `degraded` means that there is a leader, but a member is slow, stuck, down, partitioned or lagging, a link between
              followers is down, the store is full, or a certificate has expired.
            * `unavailable` means that there is no leader.
            * `unknown` means that a check could not be completed.
          type: string
          enum: [healthy, degraded, unavailable, unknown]
        healthSummary: {description: A human-readable summary of the cluster's health., type: string}
        findings:
          description: Problems and warnings, as in `balsa doctor --json`.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, where, what, mend]
            properties:
              name: {description: A stable identifier such as `member-down`., type: string}
              where: {description: "The ID of the affected server, or `the cluster`.", type: string}
              what: {description: A description of the problem., type: string}
              mend: {description: The recommended fix., type: string}
        members:
          description: The cluster members. The list is empty until this server has joined a cluster.
          type: array
          items: {$ref: '#/components/schemas/Member'}
    Member:
      type: object
      additionalProperties: false
      required: [id, role, autoPromote, raftAddress, httpUrl, dataDirectoryId, isLeader]
      dependentRequired:
        matchIndex: [lag, sinceContactMillis]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        role: {type: string, enum: [voter, learner]}
        autoPromote: {description: True for a learner that will be promoted to voter once it has caught up., type: boolean}
        raftAddress: {type: [string, 'null']}
        httpUrl: {type: [string, 'null']}
        dataDirectoryId: {description: The ID of the member's data directory. The member's vote counts only while it uses this directory., type: [string, 'null']}
        isLeader: {type: boolean}
        health:
          description: A member is `up` if it responds and keeps up with the leader's log.
          type: string
          enum: [up, slow, stuck, behind, cut-off, down, unknown]
        matchIndex: {description: The highest log index known to be stored on the member's disk. Reported only by the leader., type: integer, format: int64, minimum: 0}
        lag: {description: "The member's replication lag, in log entries. Reported only by the leader.", type: integer, format: int64, minimum: 0}
        sinceContactMillis: {description: The time since the leader last received a message from the member. Reported only by the leader., type: integer, format: int64, minimum: -1}
    Elections:
      type: object
      additionalProperties: false
      required: [elections, unreachable]
      properties:
        elections:
          type: array
          items: {$ref: '#/components/schemas/ElectionSummary'}
        unreachable: {$ref: '#/components/schemas/Unreachable'}
    ElectionSummary:
      type: object
      required: [term, at, trigger, leader, previousLeader, durationMillis, leaderlessMillis, explanation]
      properties:
        term: {type: integer, format: int64, minimum: 0}
        at: {description: "The start time of the election, according to one server's wall clock.", type: string, format: date-time}
        trigger: {$ref: '#/components/schemas/ElectionTrigger'}
        leader: {description: "The elected server, or null if no winner is known.", type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        previousLeader: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        durationMillis: {description: "The time from the start of the election until the new leader was known. Null if there is no winner, or no reachable server saw the election; `at` is then only when one server noticed a change.", type: [integer, 'null'], format: int64, minimum: 0}
        leaderlessMillis: {description: "The time from the last message of the previous leader until the new leader was known. Null if the winner is unreachable, and after a restart of all servers, for which `explanation` gives a lower bound.", type: [integer, 'null'], format: int64, minimum: 0}
        explanation: {type: string}
    ElectionTrigger:
      type: string
      enum: [started, timeout, connection_closed, transfer, pause, disk, check_quorum, other_server]
    Election:
      allOf:
        - $ref: '#/components/schemas/ElectionSummary'
        - type: object
          required: [nodes, unreachable]
          properties:
            nodes:
              type: array
              minItems: 1
              items: {$ref: '#/components/schemas/ElectionPart'}
            unreachable: {$ref: '#/components/schemas/Unreachable'}
    ElectionPart:
      description: One server's record of an election. Times are measured by that server's clock, and unknown values are null.
      type: object
      additionalProperties: false
      required: [node, at, trigger, outcome, leader, previousLeader, heartbeatAgeMillis, pauseMillis, commitMillis, durationMillis, leaderlessMillis, earlierAttempts, votes]
      properties:
        node: {$ref: '#/components/schemas/NodeId'}
        at: {type: string, format: date-time}
        trigger: {$ref: '#/components/schemas/ElectionTrigger'}
        outcome: {description: The result for this server. `followed` means that another server won., type: string, enum: [won, followed, none]}
        leader: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        previousLeader: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        heartbeatAgeMillis: {description: "The time since this server's last contact with the previous leader, at the start of the election.", type: [integer, 'null'], format: int64, minimum: 0}
        pauseMillis: {description: The longest process pause on this server shortly before the election., type: [integer, 'null'], format: int64, minimum: 0}
        commitMillis: {description: The duration of the slowest log write on this server shortly before the election., type: [integer, 'null'], format: int64, minimum: 0}
        durationMillis: {type: [integer, 'null'], format: int64, minimum: 0}
        leaderlessMillis: {type: [integer, 'null'], format: int64, minimum: 0}
        earlierAttempts: {description: The number of earlier unsuccessful election attempts for this term., type: integer, format: int64, minimum: 0}
        votes:
          type: array
          items: {$ref: '#/components/schemas/Vote'}
    Vote:
      type: object
      additionalProperties: false
      required: [candidate, voter, preVote, granted, reason]
      properties:
        candidate: {$ref: '#/components/schemas/NodeId'}
        voter: {$ref: '#/components/schemas/NodeId'}
        preVote: {description: "True for a pre-vote, which only checks whether the voter would grant its vote.", type: boolean}
        granted: {type: boolean}
        reason: {type: string}
    Unreachable:
      description: Servers that did not respond in time.
      type: array
      items:
        type: object
        additionalProperties: false
        required: [node, reason]
        properties:
          node: {$ref: '#/components/schemas/NodeId'}
          reason: {type: string}
    NewMember:
      type: object
      additionalProperties: false
      required: [id, raftAddress]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        raftAddress: {description: The address at which the new server accepts Raft connections from its peers., type: string}
        promote: {description: Promotes the server to voter automatically once it has caught up., type: boolean, default: true}
    Transfer:
      type: object
      additionalProperties: false
      properties:
        target: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
    Transferred:
      type: object
      additionalProperties: false
      required: [leader, leaderUrl, term, failureTolerance]
      properties:
        leader: {$ref: '#/components/schemas/NodeId'}
        leaderUrl: {type: [string, 'null']}
        term: {type: integer, format: int64, minimum: 1}
        failureTolerance: {description: The number of voter failures that the cluster can tolerate when all voters are up., type: integer, format: int64, minimum: 0}
    Servers:
      type: object
      additionalProperties: false
      required: [servers, unreachable]
      properties:
        servers:
          type: array
          minItems: 1
          items: {$ref: '#/components/schemas/Server'}
        unreachable: {$ref: '#/components/schemas/Unreachable'}
    Server:
      type: object
      additionalProperties: false
      required: [status, roomBytes, followers, operations]
      properties:
        status: {$ref: '#/components/schemas/Status'}
        roomBytes: {description: The disk space available to the server., type: integer, format: int64, minimum: 0}
        quotaFreeBytes: {description: The unused part of the server's storage quota., type: integer, format: int64, minimum: 0}
        operatorTokenCreatedMillis: {description: "When the cluster adopted the token in this server's `--operator-token`, in milliseconds since 1970.", type: integer, format: int64, minimum: 0}
        followers:
          description: The replication status of each follower. Empty unless this server is the leader.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, lag, sinceContactMillis]
            properties:
              id: {$ref: '#/components/schemas/NodeId'}
              lag: {description: "The follower's replication lag, in log entries.", type: integer, format: int64, minimum: 0}
              sinceContactMillis: {type: integer, format: int64, minimum: -1}
              lostEntries: {description: Whether the follower lacks entries that it has acknowledged., type: boolean}
        operations:
          description: |
            Latency histograms of writes and reads since the server started. `upToMicros` lists the upper bounds of the buckets,
            and one extra bucket counts slower operations. Writes are counted only on the leader.
          type: object
          additionalProperties: false
          required: [upToMicros, writes, reads]
          properties:
            upToMicros: {type: array, items: {type: integer, format: int64, minimum: 1}}
            writes: {type: array, items: {type: integer, format: int64, minimum: 0}}
            reads: {type: array, items: {type: integer, format: int64, minimum: 0}}
    Limits:
      type: object
      additionalProperties: false
      required: [keyBytes, valueBytes, requestBytes, batchOperations, batchBytes, batchAnswerBytes, txnEntries, txnBytes, txnAnswerBytes, appendPrefixBytes, leases, leaseKeys, ttlMillisLeast, ttlMillis, lockNameBytes, lockValueBytes, lockWaitMillis, lockWaits, requestLineBytes, headers, headerBytes, idempotencyKeyBytes, idempotencyKeys, idempotencyBytes, pipelinedRequests, pageItems, pageItemsDefault, pageBytes, delimiterBytes, countedKeys, deletedKeys, timeoutMillis, timeoutMillisDefault, stateBytes, diskFreeBytes, connections, watches, watchSelectors, watchWaitMillis, watchSilenceMillis, inFlightRequests, inFlightBytes, headMillis, bodyMillis, idleMillis]
      properties:
        keyBytes: {type: integer, format: int64, minimum: 0}
        valueBytes: {type: integer, format: int64, minimum: 0}
        requestBytes: {type: integer, format: int64, minimum: 0}
        batchOperations: {type: integer, format: int64, minimum: 0}
        batchBytes: {type: integer, format: int64, minimum: 0}
        batchAnswerBytes: {description: The maximum total size of the keys and values returned by one batch., type: integer, format: int64, minimum: 0}
        txnEntries: {description: "The maximum number of entries in each of a transaction's `if`, `then` and `else` lists.", type: integer, format: int64, minimum: 0}
        txnBytes: {type: integer, format: int64, minimum: 0}
        txnAnswerBytes: {description: The maximum total size of the keys and values read by one transaction., type: integer, format: int64, minimum: 0}
        appendPrefixBytes: {type: integer, format: int64, minimum: 0}
        leases: {type: integer, format: int64, minimum: 0}
        leaseKeys: {description: The maximum number of keys per lease., type: integer, format: int64, minimum: 0}
        ttlMillisLeast: {type: integer, format: int64, minimum: 0}
        ttlMillis: {type: integer, format: int64, minimum: 0}
        lockNameBytes: {type: integer, format: int64, minimum: 0}
        lockValueBytes: {type: integer, format: int64, minimum: 0}
        lockWaitMillis: {description: The maximum time that one request can wait for a lock., type: integer, format: int64, minimum: 0}
        lockWaits: {description: The maximum number of concurrent requests waiting for locks., type: integer, format: int64, minimum: 0}
        requestLineBytes: {type: integer, format: int64, minimum: 0}
        headers: {type: integer, format: int64, minimum: 0}
        headerBytes: {type: integer, format: int64, minimum: 0}
        idempotencyKeyBytes: {type: integer, format: int64, minimum: 0}
        idempotencyKeys: {description: The maximum number of stored idempotency keys. The oldest keys are evicted first., type: integer, format: int64, minimum: 0}
        idempotencyBytes: {description: The maximum total size of the stored idempotency keys and their results. The oldest keys are evicted first., type: integer, format: int64, minimum: 0}
        pipelinedRequests:
          type: integer
          format: int64
          minimum: 0
          description: |
            The maximum number of pipelined requests in flight per connection. It is 1: each request waits for the response to
            the preceding one.
        pageItems: {type: integer, format: int64, minimum: 0}
        pageItemsDefault: {type: integer, format: int64, minimum: 0}
        pageBytes: {type: integer, format: int64, minimum: 0}
        delimiterBytes: {type: integer, format: int64, minimum: 0}
        countedKeys: {type: integer, format: int64, minimum: 0}
        deletedKeys: {type: integer, format: int64, minimum: 0}
        timeoutMillis: {type: integer, format: int64, minimum: 0}
        timeoutMillisDefault: {type: integer, format: int64, minimum: 0}
        stateBytes: {description: "The storage quota. When it is exceeded, writes that add data are rejected with 507.", type: integer, format: int64}
        diskFreeBytes: {description: The minimum free disk space required on each server. Reusable database pages count as free space., type: integer, format: int64}
        connections: {type: integer, format: int64, minimum: 0}
        watches: {description: The maximum number of watches per server., type: integer, format: int64, minimum: 0}
        watchSelectors: {description: "The maximum number of keys, prefixes and locks per watch.", type: integer, format: int64, minimum: 0}
        watchWaitMillis: {type: integer, format: int64, minimum: 0}
        watchSilenceMillis: {description: The idle time after which a watch receives a `progress` event. The actual interval varies by up to 20%., type: integer, format: int64, minimum: 0}
        inFlightRequests: {type: integer, format: int64, minimum: 0}
        inFlightBytes: {type: integer, format: int64, minimum: 0}
        responseBytes: {description: The memory limit for large responses and watch events that clients have not read yet., type: integer, format: int64, minimum: 0}
        reservedLocks: {description: The number of locks with a holder value that can still be granted when the store is full., type: integer, format: int64, minimum: 0}
        headMillis: {type: integer, format: int64, minimum: 0}
        bodyMillis: {type: integer, format: int64, minimum: 0}
        idleMillis: {type: integer, format: int64, minimum: 0}
    Status:
      type: object
      additionalProperties: false
      required: [id, role, leader, leaderUrl, term, revision, firstLogIndex, snapshotIndex, lastLogIndex, commitIndex, lastApplied, writesPending, readsPending, unappliedBytes, leaderChanges, comparedIndex, readLeases, holdsLease, logBytes, stateBytes, writable, setAsideStores, setAsideBytes, version, clusterId, uptimeSeconds]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        role: {type: string, enum: [follower, pre-candidate, candidate, leader]}
        leader: {type: [string, 'null'], pattern: '^n[1-9][0-9]*$'}
        leaderUrl: {type: [string, 'null']}
        memberUrls: {type: array, items: {type: string}, description: The advertised URLs of the members that this server has been connected to.}
        term: {type: integer, format: int64, minimum: 0}
        revision: {type: integer, format: int64, minimum: 0}
        firstLogIndex: {type: integer, format: int64, minimum: 1, description: The index of the oldest entry in the Raft log. A follower that needs older entries receives a snapshot.}
        snapshotIndex: {type: integer, format: int64, minimum: 0, description: The index of the last log entry applied to the on-disk state. A new snapshot would include the entries up to this index.}
        lastLogIndex: {type: integer, format: int64, minimum: 0}
        commitIndex: {type: integer, format: int64, minimum: 0}
        lastApplied: {type: integer, format: int64, minimum: 0}
        writesPending: {type: integer, format: int64, minimum: 0}
        readsPending: {type: integer, format: int64, minimum: 0}
        unappliedBytes: {type: integer, format: int64, minimum: 0}
        leaderChanges: {type: integer, format: int64, minimum: 0}
        comparedIndex: {type: integer, format: int64, minimum: 0, description: The last log index at which this server's state was verified to match a majority of the voters. The value is 0 if no comparison has completed since the server started.}
        readLeases: {type: boolean, description: True if lease-based reads are enabled on this server (`--read-leases`).}
        holdsLease: {type: boolean, description: True if this server currently holds a read lease.}
        logBytes: {type: integer, format: int64, minimum: 0}
        stateBytes: {type: integer, format: int64, minimum: 0}
        fileBytes: {description: "The disk space that the files of the log and the state take.", type: integer, format: int64, minimum: 0}
        liveBytes: {description: "The size of the live data, including history.", type: integer, format: int64, minimum: 0}
        diskFreeBytes: {description: "The free space on the file system of the data directory.", type: integer, format: int64, minimum: 0}
        snapshotBytes: {description: "The least disk space that a follower needs to receive this server's state.", type: integer, format: int64, minimum: 0}
        snapshotMissingBytes: {description: "The disk space that this server lacks to receive the leader's state, or 0.", type: integer, format: int64, minimum: 0}
        writable: {description: False if writes that add data are rejected because the quota is exceeded or disk space is low. This reflects the local view of this server., type: boolean}
        connections: {description: The open client connections on both client ports., type: integer, format: int32, minimum: 0}
        connectionsMax: {description: 'The limit on them, `--max-connections`.', type: integer, format: int32, minimum: 1}
        setAsideStores: {description: The number of corrupt stores quarantined in this server's data directory. They are never deleted automatically., type: integer, format: int64, minimum: 0}
        setAsideBytes: {description: The disk space used by quarantined stores., type: integer, format: int64, minimum: 0}
        version: {type: string}
        clusterId: {type: string}
        clusterUuid: {type: [string, 'null'], description: "The cluster's unique identity, or null if this server does not know it yet."}
        claimedBy: {type: [string, 'null'], description: "The server of another cluster whose claim keeps this one from serving; see the finding `second-cluster`."}
        uptimeSeconds: {type: integer, format: int64, minimum: 0}
        dataDirectoryId: {type: string}
        commandVersion: {description: The version of the log command format that the cluster uses. Servers that do not support this version are rejected., type: integer, format: int64, minimum: 1}
        authentication:
          description: |
            The authentication status. `turned_off` means that the server runs with `--auth`, but authentication was disabled
            with `balsa access off`.
          type: string
          enum: ['on', 'off', turned_off]
        raftPortOpen: {description: "Present in `/v1/cluster/servers` if other machines can use this server's Raft port without a credential.", type: boolean}
        certificateExpiresAt: {description: The earliest expiry time of this server's TLS certificates., type: [string, 'null'], format: date-time}
        raftAddress: {description: The address at which other servers reach this server., type: [string, 'null']}
        nodeName: {description: "The value of `--node-name`, or empty.", type: string}
        zone: {description: "The value of `--zone`, or empty.", type: string}
        data:
          description: |
            `current` if this server has applied what was committed a few seconds ago, `missing` if its data files were
            deleted or moved, and otherwise `behind`.
          type: string
          enum: [current, behind, missing]
        flushMillis: {description: "The mean duration of the recent log flushes.", type: integer, format: int64, minimum: 0}
        pauseMillis: {description: "The mean process pause that a recent request met.", type: integer, format: int64, minimum: 0}
        sustainedDelayMillis: {description: "The delay by flushes or pauses that this server has had throughout the last few seconds.", type: integer, format: int64, minimum: 0}
        stalledMillis: {description: "For how long the Raft thread has been blocked, or 0 if this server is not stuck.", type: integer, format: int64, minimum: 0}
        leaseHoldMillis: {description: "For how long this leader has been holding back lease expiry, because it lags or clients are reconnecting, or 0.", type: integer, format: int64, minimum: 0}
        leaderContactMillis: {description: "The time since the last message from a leader, or 0 on the leader.", type: integer, format: int64, minimum: 0}
        transferTerm: {description: "The last term in which leadership was transferred to this process, or 0.", type: integer, format: int64, minimum: 0}
        leaderPriority: {description: "The value of `--leader-priority`, or 0 for some time after this server has lost leadership.", type: integer, format: int64, minimum: 0}
        reachable: {description: The other servers that have responded to this one in the last few seconds., type: array, items: {type: string}}
        sharedSettings:
          description: |
            The settings that must be equal on all members, by option name. `/v1/cluster` reports a difference as the
            finding `settings-differ`.
          type: object
          additionalProperties: {type: string}
    Version:
      type: object
      additionalProperties: false
      required: [version, clusterId, java]
      properties:
        version: {type: string}
        clusterId: {type: string}
        clusterUuid: {type: [string, 'null'], description: "The cluster's unique identity, or null if this server does not know it yet."}
        java: {type: string}
    Problem:
      description: An error in the RFC 9457 problem details format. The error codes are described in `docs/reference/errors.md`.
      type: object
      additionalProperties: false
      required: [type, title, status, detail, code, retryable, outcome]
      properties:
        type: {type: string, pattern: '^urn:balsa:problem:[a-z_]+$'}
        title: {type: string}
        status: {type: integer, format: int32, minimum: 300, maximum: 599}
        detail: {type: string}
        code:
          type: string
          enum:
            - bad_request
            - unauthenticated
            - forbidden
            - role_not_found
            - user_not_found
            - role_in_use
            - operator_stays
            - cross_site
            - protected_mode
            - wrong_cluster
            - compacted
            - history_off
            - future_revision
            - key_not_found
            - lease_not_found
            - lock_held
            - stepping_down
            - no_waiter
            - not_held
            - fence_lost
            - not_found
            - method_not_allowed
            - member_not_found
            - member_exists
            - change_in_progress
            - quorum_at_risk
            - not_caught_up
            - too_many_members
            - member_unusable
            - precondition_failed
            - too_large
            - uri_too_long
            - not_a_number
            - idempotency_key_reused
            - idempotency_key_forgotten
            - write_forgotten
            - space_quota
            - busy
            - headers_too_large
            - not_leader
            - no_leader
            - version_not_supported
            - not_known_to_all
            - batch_full
            - response_dropped
            - too_many_connections
            - stopping
            - read_timeout
            - commit_timeout
            - leader_changed
            - stopped
            - transfer_timeout
            - internal
        retryable: {description: True if the same request can safely be retried and may then succeed., type: boolean}
        outcome: {type: string, enum: [not_applied, unknown]}
        leader: {$ref: '#/components/schemas/NodeId'}
        limit: {type: integer, format: int64, minimum: 0}
        actual: {type: integer, format: int64, minimum: 0}
        holder: {description: "The current holder's fencing token, or 0 if the lock is free. Returned with `lock_held` and `fence_lost`.", type: integer, format: int64, minimum: 0}
        value: {description: The value that the current holder supplied. Returned with `lock_held`., type: string}
        lease: {description: The lease ID of the queue entry that is kept for this `Idempotency-Key`. Returned with `lock_held`., type: integer, format: int64, minimum: 1}
        oldest: {description: "The oldest revision that can be read, or that a watch can start from. Returned with `compacted`.", type: integer, format: int64, minimum: 0}
        revision: {description: The current revision. Returned with `future_revision`., type: integer, format: int64, minimum: 0}
        modRevision: {$ref: '#/components/schemas/Revision'}
