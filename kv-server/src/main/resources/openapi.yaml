openapi: 3.1.0
info:
  title: Balsa
  version: "1"
  description: |
    A Raft-replicated key-value store, written for curl: the value is the body, metadata are headers, answers are JSON,
    errors are RFC 9457 problems that say what became of the write.

    * Keys are 1 to 480 bytes of UTF-8. In the path `a%2Fb` and `a/b` are the same key, and `+` is a plus. Clients and
      proxies that tidy up paths (`//`, `/./`, `/../`) need `?key=` instead. There a plus is `%2B`, a blank `%20`: a `+` is refused with 400,
      since half of all senders mean a blank by it. Only in a value that has `%20`, too, it can but be a plus.
    * Revisions are one 64-bit counter for the whole store. A key's ETag is its modRevision in quotes, `"57"`. Where an
      `Accept` header asks for the bytes of the value it is `"57-raw"`, as caches must tell the two apart. Either is good for `If-Match`.
    * What is read is marked `Cache-Control: no-cache`, errors `no-store`: a cache in between answers nothing by itself.
    * A server that does not lead answers a write with 307 and the leader's address: `curl -L` just works.
    * What is not understood is refused with 400, never ignored: unknown query parameters, and the header `If-Fence` where it guards nothing.
    * HEAD is answered like GET, without the body. Any other method is refused with 405 and `Allow`.
    * HTTP/1.1 and 1.0. The target may be a whole URL. With `Expect: 100-continue` a server that does not lead redirects before it takes the body.
    * Where access is limited, a request has `Authorization: Bearer TOKEN`, or comes with a client certificate. Else it is refused with
      401 `unauthenticated`; with 403 `forbidden` if the right is missing, whether the key exists or not.
    * `outcome` is `not_applied` (the write did not and will not happen) or `unknown` (it may have, or may yet: retry only
      when `retryable` is true, or read first).
tags:
  - name: keys
  - name: leases
  - name: locks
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
        Linearizable by default, on any server. The value comes as text when it is UTF-8, else as base64; `?raw` gives the bytes, and
        so does an `Accept` header that prefers `application/octet-stream` to `application/json`. Conditions are looked at once the key was
        found: first `If-Match`, then `If-None-Match`.
      parameters:
        - $ref: '#/components/parameters/raw'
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
        201 when it created the key. `If-Match` compares and sets, `If-Match: *` updates only, `If-None-Match: *` creates only. A value
        is written as a whole: `Content-Range` is refused.
      parameters:
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          '*/*': {}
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
      description: |
        `deleted` is 0 when there was no such key.
      parameters:
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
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
      summary: Add a value behind all others of a prefix
      description: |
        Here `key` is a prefix of at most 460 bytes, like `queue/`. The new key is the prefix and the revision of this write, in 20 digits:
        no two appends get the same key, and keys sort in the order in which they were added. 412 when somebody has put a key of
        just that name.
      parameters:
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          '*/*': {}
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
      summary: Read a range of keys, a page at a time
      description: |
        With `key`: exactly as GET /v1/kv/{key}, with its parameters and headers.
        Otherwise the keys that both `prefix` and the bounds allow, in the order of their bytes. Each page is read at its own
        revision. `cursor` continues the same query.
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
        - $ref: '#/components/parameters/raw'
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
      summary: Write a key whose name does not fit into a path
      description: |
        As PUT /v1/kv/{key}.
      parameters:
        - $ref: '#/components/parameters/keyInQueryRequired'
        - $ref: '#/components/parameters/prev'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatch'
        - $ref: '#/components/parameters/ifNoneMatchWrite'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          '*/*': {}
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
      summary: Delete a range of keys at one revision
      description: |
        With `key`: exactly as DELETE /v1/kv/{key}. Otherwise `prefix`, `start` or `end` is needed; of more than 10,000 keys
        none is deleted.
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
        - $ref: '#/components/parameters/ifFence'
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
      summary: Append to a prefix that does not fit into a path
      description: |
        As POST /v1/kv/{key}.
      parameters:
        - $ref: '#/components/parameters/keyInQueryRequired'
        - $ref: '#/components/parameters/ttl'
        - $ref: '#/components/parameters/lease'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: The value, at most 1 MiB. Its content type is ignored.
        content:
          '*/*': {}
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
      summary: Look at several keys and change several, as one
      description: |
        If all conditions in `if` hold, the operations in `then` take place, otherwise those in `else`: all of them at one revision, or
        none. Each operation sees what those before it did. `results` has one result for each operation that took place, with the
        members of the single answer; null when a `get` finds no key.

        `incr` adds to a whole number in decimal digits; a key that does not exist counts as 0. If the value is something else, or the sum
        does not fit into 64 bits, nothing is changed (409 `not_a_number`). A key is written once at most in `then`, and once in
        `else`. What is read is at most 2 MiB together; with more, nothing is changed (413).
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/ifFence'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: At most 1.5 MiB, and 128 entries in each list. Its content type is ignored.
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
        In the order of their ids, including those of locks and of keys with a ttl. Only operators see other users' leases.
        `limit` bounds how many are examined, so a page can be short or empty although `more` is true.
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
      summary: Make a lease
      description: |
        Keys that are written with `?lease=` end with it. It ends when nobody has kept it alive for its ttl; never earlier, whatever
        happens to the servers: without a leader no time passes.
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
      summary: Read how long a lease lives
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
      summary: End a lease, and all its keys with it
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
  /v1/leases/{id}/keepalive:
    post:
      operationId: keepLeaseAlive
      tags: [leases]
      summary: Keep a lease alive
      description: It has its whole ttl again. One that has ended is not made anew (404).
      parameters:
        - $ref: '#/components/parameters/leaseInPath'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/idempotencyKey'
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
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
      summary: Take a lock, or lead
      description: |
        Whoever is first in the queue holds it, until the lease that the answer calls `fence` ends: keep it alive by
        `POST /v1/leases/{fence}/keepalive`. The fence is greater than that of any holder before. Writes with `If-Fence` take place only
        while their sender holds the lock.

        With `wait` the request has a place in the queue; 409 `lock_held` when the time is over. Without an `Idempotency-Key` the
        place is given up then, or when the connection closes. With one it is kept for another `ttl`: the same request, sent again,
        goes on waiting there, at whichever server leads; `lease` names the place, for `DELETE /v1/leases/{id}`.

        With `queue` nobody waits: 202 gives a place in the queue, a lease that its owner keeps alive. `GET` with `place` tells when it
        holds the lock.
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
            schema:
              type: object
              additionalProperties: false
              required: [ttl]
              properties:
                ttl: {$ref: '#/components/schemas/Ttl'}
                value: {description: "What others see of the holder, like an address; at most 1,024 bytes.", type: [string, 'null']}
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
      summary: Read who holds a lock
      description: |
        With `place` the leader answers as soon as this place in the queue holds the lock, and with 409 `lock_held` when the time is over.
        404 `lease_not_found`: the place is gone.
      parameters:
        - $ref: '#/components/parameters/lockInPath'
        - $ref: '#/components/parameters/place'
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
      summary: Free a lock
      description: |
        Whoever is next in the queue holds it at once. The fence says whose lock is meant: a late release frees no newer one (409
        `fence_lost`). To free a lock that somebody else holds, read its fence first.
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
      parameters:
        - $ref: '#/components/parameters/lockPrefix'
        - $ref: '#/components/parameters/lockQueueShown'
        - $ref: '#/components/parameters/limit'
        - $ref: '#/components/parameters/cursor'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
      responses:
        '200':
          $ref: '#/components/responses/Holders'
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
      summary: Many operations in one request, each with its own outcome
      description: |
        The operations are independent: nothing is atomic, and an error of one touches no other. Each is a write or a read as
        on its own route; all writes of a batch usually share one commit. `results` has the answers in the order of `operations`,
        with the members of the single answer, and its status in `status`.

        200 when the batch was understood. What is not the shape below, more than 1,024 operations or more than 1.5 MiB refuse
        the whole batch. What one operation may not have (a key or value too long, broken base64, an impossible condition) is the
        own error of that operation. A batch with writes is redirected to the leader (307) when this server refused all of them; one that
        only reads is served by any server.

        The values that are read are at most 2 MiB together: further reads end with `batch_full` and can be asked for again.
        Left out of the single routes: `raw` and `prev`.
      parameters:
        - $ref: '#/components/parameters/idempotencySince'
        - $ref: '#/components/parameters/consistency'
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        description: At most 1.5 MiB. Its content type is ignored.
        required: true
        content:
          application/json:
            schema: {$ref: '#/components/schemas/Batch'}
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
      summary: The members, the leader and the health of the cluster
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
      summary: What every server tells of itself
      description: |
        This server asks all others, which have a second to answer. Those that do not are named under `unreachable`.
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
      summary: Take a server in
      description: |
        The server must be running with `--join`, of this cluster and empty: the leader dials it first, and answers 422 with
        the reason when it cannot be used. It becomes a learner, and a voter once it has caught up, unless `promote` is false.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/ifMatchMembership'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          '*/*':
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
      summary: Let a server go
      description: |
        Refused with 409 `quorum_at_risk` when too few of the voters that would be left are alive. A leader that removes itself
        hands over once that is committed.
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
      summary: Make a learner a voter
      description: |
        Refused with 409 `not_caught_up` while it lacks too much or is not heard from.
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
      summary: Hand leadership over
      description: |
        To `target`, or to the server that has caught up best.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: false
        content:
          '*/*':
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
      summary: The last elections, the latest first
      description: |
        Each explained in one sentence, from what this server and all others that answer within a second have in their
        journals. Servers that do not answer are named under `unreachable`. Each keeps its last 1,000.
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
        schema: {type: integer, minimum: 0}
    get:
      operationId: election
      tags: [cluster]
      summary: One term's election, with what each server knows of it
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
      summary: Whether access is limited, and who you are
      description: |
        As this server knows it. Anybody may ask.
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
      summary: Limit access, or open it to everybody
      description: |
        Turned on, everybody has to say who he is: by `Authorization: Bearer TOKEN`, or by a certificate that the server has checked.
        The answer has a token of the user `operator`, who may do everything. It is told once.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          '*/*':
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
      summary: All roles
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
      summary: One role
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
      summary: Make a role, or change what it may do
      description: |
        `read`, `write` and `watch` are for keys that begin with the prefix, `lock` is to take locks whose names do; `read` and `watch` also show who holds those.
        `cluster` is `view` (metrics, members, elections), `backup` (also backups) or `operate` (changes all of it, and who may do what).
        A range of keys is allowed where one grant covers all of it.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          '*/*':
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
      summary: Remove a role that no user has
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
      summary: All users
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
      summary: One user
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
      summary: Make a user, or change his roles
      description: |
        Who shows a certificate with this name is this user, too.
      parameters:
        - $ref: '#/components/parameters/timeout'
        - $ref: '#/components/parameters/forward'
        - $ref: '#/components/parameters/raftForward'
      requestBody:
        required: true
        content:
          '*/*':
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
      summary: Remove a user, with his tokens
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
      summary: Give a user one more token
      description: |
        It is told once. A user has up to 16, so that one can be replaced while both work.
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
                label: {type: string, maxLength: 64, description: Up to 64 bytes without control characters.}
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
        description: As the user shows it.
        schema: {type: string, pattern: '^[0-9a-f]{16}$'}
    delete:
      operationId: deleteToken
      tags: [access]
      summary: Make a token worthless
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
      summary: Be told what is changed, as it is changed
      description: |
        `curl -N 'http://127.0.0.1:8081/v1/watch?prefix=app/&initial'`. Any server tells of all changes, in order, once, and never of a part
        of a revision alone.

        The answer is a stream of Server-Sent Events, for which a browser has `EventSource`. Each has the `type` of its JSON as `event`. With
        `Accept: application/x-ndjson` the same JSON comes alone, an object a line. With `wait` it is one answer, once something
        has matched or the time is over.

        * `put` and `delete` tell what was changed. With `"more":true` more of the same revision follows.
        * `delete` has `"expired":true` where the time of the key's lease was over.
        * `lock` tells who holds a lock since; fence 0: nobody.
        * `progress` says that everything up to its `revision` was told: at the beginning, and whenever nothing else was said for 15 s. What was
          changed before the first one is for who needs it to read, from then on, or to have told by `initial`.
        * `compacted` says that changes were lost: the server knows those of the last few minutes only. With `initial` the present keys follow,
          then `progress`; else `progress` does, and the keys are to be read again, from then on.
        * `no-leader` says that this server is cut off from the others. The stream goes on once it is not; other servers may know more by now.

        Who is cut off goes on, at any server, behind the last event without `more`: with `from`, or with its id as `Last-Event-ID`, which
        `EventSource` sends by itself. Where both are given the header counts.
      parameters:
        - name: prefix
          in: query
          description: "Keys that begin with this; may be repeated. Without any `prefix`, `key` or `lock`: all keys. At most 16 in all."
          schema: {type: array, items: {type: string}, maxItems: 16}
        - name: key
          in: query
          description: This key; may be repeated.
          schema: {type: array, items: {type: string, minLength: 1}, maxItems: 16}
        - name: lock
          in: query
          description: This lock; may be repeated.
          schema: {type: array, items: {type: string, minLength: 1}, maxItems: 16}
        - name: from
          in: query
          description: "The first revision whose changes are wanted. Without it: from now on."
          schema: {$ref: '#/components/schemas/Revision'}
        - name: initial
          in: query
          description: |
            Begin with the present keys, as `put` events with `"more":true`, up to a `progress`; from there on what was told is the whole
            state. A key that is changed meanwhile may come more than once, at last as it is. Where there is a revision to go on
            from it begins there instead, and tells the present keys only if changes were lost.
          schema: {type: string, enum: ['', 'true', 'false']}
        - name: wait
          in: query
          description: "One answer, at the latest after this time, like 500ms or 30s, up to 60s. Not with `initial`."
          schema: {type: string, pattern: '^[0-9]+(ms|s)$'}
        - name: Last-Event-ID
          in: header
          description: The id of the last event that had one.
          schema: {type: string, pattern: '^[0-9]{0,18}$'}
        - name: Accept
          in: header
          description: "Weighs `application/x-ndjson` against `text/event-stream`."
          schema: {type: string}
      responses:
        '200':
          $ref: '#/components/responses/Watch'
        '400':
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
  /v1/snapshot:
    get:
      operationId: backup
      tags: [operation]
      summary: A backup of everything
      description: |
        Whatever was acknowledged before the request is in it. It comes as fast as the client takes it, one at a time from each server, and
        ends with four zero bytes: without them it is not whole. `balsa backup` checks that, `balsa restore` makes a new cluster of it.
        Needs the cluster permission `backup` or `operate`, and is written to the audit log.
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
      tags: [operation]
      summary: What a request may ask for at most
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
      summary: What this server knows about itself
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
      tags: [operation]
      summary: Does this process work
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
      summary: Should this server get traffic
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
      summary: Meters for Prometheus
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
      tags: [operation]
      summary: Which software this is
      responses:
        '200':
          $ref: '#/components/responses/Version'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
  /ui:
    get:
      operationId: dashboard
      tags: [operation]
      summary: The way to the dashboard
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
        description: "Empty: the page itself."
        schema: {type: string}
    get:
      operationId: dashboardFile
      tags: [operation]
      summary: The dashboard
      description: A page for browsers, and what it needs. It uses the routes here, with the token that its user gives it.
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
      tags: [operation]
      summary: This document
      responses:
        '200':
          $ref: '#/components/responses/OpenApi'
        '400':
          $ref: '#/components/responses/Problem'
        default:
          $ref: '#/components/responses/Problem'
components:
  parameters:
    keyInPath:
      name: key
      in: path
      description: "Percent-encoded; slashes may stay."
      required: true
      schema: {type: string, minLength: 1}
    keyInQuery:
      name: key
      in: query
      description: One key instead of a range.
      schema: {type: string}
    keyInQueryRequired:
      name: key
      in: query
      description: The key.
      required: true
      schema: {type: string, minLength: 1}
    raw:
      name: raw
      in: query
      description: Answer with the bytes of the value.
      schema: {type: string, enum: ['', 'true', 'false']}
    prev:
      name: prev
      in: query
      description: Answer with what the key was before, or null.
      schema: {type: string, enum: ['', 'true', 'false']}
    consistency:
      name: consistency
      in: query
      description: >-
        `linearizable`: at least as new as when the request came, confirmed by a majority; `lease`: the same, but the leader answers
        without asking while it holds a lease, which trusts that no server's monotonic clock is wrong by more than a tenth. Where
        there is no lease, on followers, without `--read-leases`, or after a hand-over, `lease` is served as `linearizable`;
        the header `Raft-Consistency` says what was served. `stale`: what this server has.
      schema: {type: string, enum: [linearizable, lease, stale], default: linearizable}
    memberId:
      name: id
      in: path
      required: true
      schema: {$ref: '#/components/schemas/NodeId'}
    ifMatchMembership:
      name: If-Match
      in: header
      description: "The membership's revision in quotes, as `ETag` of `GET /v1/cluster` says it; else 412."
      schema: {type: string, pattern: '^(\*|"(0|[1-9][0-9]{0,17})")$'}
    leaseInPath:
      name: id
      in: path
      required: true
      schema: {type: integer, minimum: 1}
    lockInPath:
      name: name
      in: path
      description: "1 to 255 bytes, percent-encoded; slashes may stay."
      required: true
      schema: {type: string, minLength: 1}
    lockPrefix:
      name: prefix
      in: query
      description: Locks whose names begin with this.
      schema: {type: string}
    lockWait:
      name: wait
      in: query
      description: "How long to wait for others, like `30s`; at most 60s. Without it a lock that is held is refused at once."
      schema: {type: string, pattern: '^[0-9]{1,9}(ms|s)$'}
    lockQueue:
      name: queue
      in: query
      description: Take a place in the queue, and do not wait.
      schema: {type: string, enum: ['', 'true', 'false']}
    lockQueueShown:
      name: queue
      in: query
      description: Tell who waits, too. A page of a list then has at most 100 locks.
      schema: {type: string, enum: ['', 'true', 'false']}
    forward:
      name: forward
      in: query
      description: A follower forwards the request to the leader and returns the result, instead of redirecting.
      schema: {type: string, enum: ['', 'true', 'false']}
    raftForward:
      name: Raft-Forward
      in: header
      description: The same as the parameter `forward`, which takes precedence. Older servers ignore this header.
      schema: {type: string, enum: ['true', 'false']}
    place:
      name: place
      in: query
      description: The lease that is a place in the queue.
      schema: {type: integer, minimum: 1}
    fence:
      name: fence
      in: query
      description: What the holder was told.
      required: true
      schema: {type: integer, minimum: 1}
    ifFence:
      name: If-Fence
      in: header
      description: "`NAME=FENCE`, the name percent-encoded: the write takes place only while this lock is held with this fence; else 409 `fence_lost`."
      schema: {type: string, pattern: '^.+=[1-9][0-9]{0,17}$'}
    ttl:
      name: ttl
      in: query
      description: "The key ends after this time, like `30s`, `15m` or `24h`, unless its lease is kept alive: the answer tells it. A later write without `ttl` or `lease` lets the key stay."
      schema: {$ref: '#/components/schemas/Ttl'}
    lease:
      name: lease
      in: query
      description: The key ends with this lease; 404 `lease_not_found` if that is over.
      schema: {type: integer, minimum: 1}
    timeout:
      name: timeout
      in: query
      description: "How long to wait, like `500ms` or `2s`; at most 60s."
      schema: {type: string, pattern: '^[0-9]{1,9}(ms|s)$', default: 5s}
    prefix:
      name: prefix
      in: query
      description: Keys that begin with this.
      schema: {type: string}
    start:
      name: start
      in: query
      description: Keys from this one on.
      schema: {type: string}
    end:
      name: end
      in: query
      description: Keys before this one.
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: Keys and folders of a page.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
    electionsLimit:
      name: limit
      in: query
      description: How many elections at most.
      schema: {type: integer, minimum: 1, maximum: 1000, default: 20}
    local:
      name: local
      in: query
      description: |
        Only what this server knows; no other one is asked. With `Accept: application/octet-stream` in the form in which
        servers tell each other, which may change from version to version.
      schema: {type: boolean, default: false}
    cursor:
      name: cursor
      in: query
      description: "From the page before, which had the same parameters."
      schema: {type: string}
    keys:
      name: keys
      in: query
      description: Leave the values out.
      schema: {type: string, enum: ['', 'true', 'false']}
    reverse:
      name: reverse
      in: query
      description: From the last key to the first.
      schema: {type: string, enum: ['', 'true', 'false']}
    delimiter:
      name: delimiter
      in: query
      description: "List as folders: keys with this text behind the prefix come once, up to it, in `folders`."
      schema: {type: string}
    count:
      name: count
      in: query
      description: "Only how many there are, counted up to 100,000."
      schema: {type: string, enum: ['', 'true', 'false']}
    verbose:
      name: verbose
      in: query
      description: Say what was checked.
      schema: {type: string, enum: ['', 'true', 'false']}
    ifMatch:
      name: If-Match
      in: header
      description: |
        The key must have one of these ETags, or exist (`*`); else 412. A weak tag, and one that is not Balsa's, fits nothing. With an
        `Idempotency-Key` a write names one revision.
      schema: {type: string}
    ifNoneMatchWrite:
      name: If-None-Match
      in: header
      description: "`*`: the key must not exist."
      schema: {type: string, enum: ['*']}
    ifNoneMatchRead:
      name: If-None-Match
      in: header
      description: "The client has these; 304 when one is the ETag that the answer would have. A list of keys has none."
      schema: {type: string}
    idempotencyKey:
      name: Idempotency-Key
      in: header
      description: "The name of this write, 1 to 128 bytes of UTF-8: a retry under the same name is not applied again. In quotes, as a string of a structured field, it is the same name."
      schema: {type: string}
    idempotencySince:
      name: Idempotency-Since
      in: header
      description: "Beside `Idempotency-Key`, with the first attempt as with all others: a revision that the store had before it (`Kv-Revision`). The write is then applied once however late it is repeated; 409 `idempotency_key_forgotten` when nobody can tell any more. In a batch it holds for every operation with an `idempotencyKey`. Without it, a repetition whose key is no longer remembered (see `/v1/limits`) is taken for a new write."
      schema: {type: string, pattern: '^[0-9]{1,18}$'}
    accept:
      name: Accept
      in: header
      description: "Weighs `application/octet-stream`, the bytes of the value, against `application/json`; who wants neither gets JSON."
      schema: {type: string}
    userOrRole:
      name: name
      in: path
      required: true
      schema: {$ref: '#/components/schemas/Name'}
  headers:
    WWW-Authenticate:
      description: With 401.
      schema: {const: Bearer}
    Kv-Revision: {description: The store's revision that the answer shows., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Kv-Revision-Optional: {description: The store's revision., schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Term: {description: The term of the server that answered., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Term-Optional: {description: The term of the server that answered., schema: {type: string, pattern: '^[0-9]+$'}}
    Raft-Leader: {description: Who leads as far as is known., schema: {type: string, pattern: '^n[0-9]+$'}}
    Raft-Leader-Url: {description: The leader's advertised URL. A follower sends it if the request asked for forwarding., schema: {type: string}}
    Raft-Node: {description: Who answered., required: true, schema: {type: string, pattern: '^n[0-9]+$'}}
    Raft-Consistency: {description: How fresh the read was., required: true, schema: {type: string, enum: [linearizable, lease, stale]}}
    Raft-Consistency-Optional: {description: How fresh the read was., schema: {type: string, enum: [linearizable, lease, stale]}}
    ETag: {description: The modRevision in quotes., required: true, schema: {type: string, pattern: '^"[0-9]+"$'}}
    ETag-File: {description: Of the file's content., required: true, schema: {type: string, pattern: '^"[0-9a-f]{24}"$'}}
    ETag-Read: {description: "The key's modRevision in quotes; with `-raw` behind it where an `Accept` header has asked for the bytes.", required: true, schema: {type: string, pattern: '^"[0-9]+(-raw)?"$'}}
    ETag-Optional: {description: "The same, where the answer is about one key.", schema: {type: string, pattern: '^"[0-9]+(-raw)?"$'}}
    No-Cache: {description: A cache may keep the answer and asks again each time., required: true, schema: {type: string, const: no-cache}}
    No-Store: {description: No cache keeps an error., required: true, schema: {type: string, const: no-store}}
    Cache-Control: {description: '`no-cache` with what was read, `no-store` with an error.', schema: {type: string, enum: [no-cache, no-store]}}
    Vary: {description: The answer depends on this header., schema: {type: string, const: Accept}}
    X-Content-Type-Options: {description: A browser takes them for what they are said to be., schema: {type: string, const: nosniff}}
    Location: {description: Where to send the same request., required: true, schema: {type: string}}
    Location-Of-Key: {description: Where the new key is., required: true, schema: {type: string, pattern: '^/v1/kv'}}
    Retry-After: {description: Seconds to wait., required: true, schema: {type: string, pattern: '^[0-9]+$'}}
    Retry-After-Optional: {description: Seconds to wait., schema: {type: string, pattern: '^[0-9]+$'}}
    Allow: {description: With 405., schema: {type: string}}
  responses:
    LeasePage:
      description: A page of leases.
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/TokenList'}
    Key:
      description: "The key."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
      description: "The client has the current value."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
        ETag: {$ref: '#/components/headers/ETag-Read'}
        Vary: {$ref: '#/components/headers/Vary'}
    Listing:
      description: "A page, a count, or, with `key`, a key."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
        ETag: {$ref: '#/components/headers/ETag-Optional'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
      content:
        application/json:
          schema:
            oneOf:
              - $ref: '#/components/schemas/Page'
              - $ref: '#/components/schemas/Count'
              - $ref: '#/components/schemas/KeyValue'
        application/octet-stream: {}
    Written:
      description: "It was written."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        ETag: {$ref: '#/components/headers/ETag'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Written'}
    Lease:
      description: "It lives."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Lease'}
    LeaseFound:
      description: "The lease."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/LeaseFound'}
    Held:
      description: "The lock is held."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Held'}
    Queued:
      description: "It is another's; this is a place in its queue."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Queued'}
    Holder:
      description: "Who holds it."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Holder'}
    Holders:
      description: "Who holds what."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Holders'}
    Deleted:
      description: "How many keys were deleted."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Deleted'}
    Appended:
      description: "It was written under a new key."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
        ETag: {$ref: '#/components/headers/ETag'}
        Location: {$ref: '#/components/headers/Location-Of-Key'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/KeyOnly'}
          example: {key: queue/00000000000000000058, version: 1, createRevision: 58, modRevision: 58}
    TxnResults:
      description: "What took place."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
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
      description: "The answers, in the order of the operations."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/BatchResults'}
    Cluster:
      description: "The members."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        ETag: {$ref: '#/components/headers/ETag'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Cluster'}
    Elections:
      description: "The elections."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Vary: {$ref: '#/components/headers/Vary'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Elections'}
        application/octet-stream: {}
    Election:
      description: "The election."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Vary: {$ref: '#/components/headers/Vary'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Election'}
        application/octet-stream: {}
    Transferred:
      description: "Another server leads."
      headers:
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Transferred'}
    Limits:
      description: "The limits."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Limits'}
    Status:
      description: "The status."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Status'}
    Version:
      description: "The version."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Version'}
    Probe:
      description: "200: yes. 503: no."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
      content:
        text/plain: {}
    Metrics:
      description: "Prometheus text, or OpenMetrics when it is accepted."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Vary: {$ref: '#/components/headers/Vary'}
      content:
        text/plain: {}
        application/openmetrics-text: {}
    Moved:
      description: "It is there."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Location: {$ref: '#/components/headers/Location'}
      content:
        text/plain: {}
    DashboardFile:
      description: "A file of the page."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        ETag: {$ref: '#/components/headers/ETag-File'}
        Content-Security-Policy: {description: "The page runs these files' scripts alone, and talks to its own server alone.", required: true, schema: {type: string}}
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
      description: "The browser has it."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        ETag: {$ref: '#/components/headers/ETag-File'}
        Content-Security-Policy: {description: "The page runs these files' scripts alone, and talks to its own server alone.", required: true, schema: {type: string}}
        X-Content-Type-Options: {$ref: '#/components/headers/X-Content-Type-Options'}
        X-Frame-Options: {schema: {type: string, const: DENY}}
        Referrer-Policy: {schema: {type: string, const: no-referrer}}
        Cross-Origin-Resource-Policy: {schema: {type: string, const: same-origin}}
    Servers:
      description: "All servers that answered."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Servers'}
    OpenApi:
      description: "This document."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Cache'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
      content:
        application/yaml: {}
    Watch:
      description: "A stream, whose events have the schema named here, each by itself; with `wait` one answer."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Vary: {$ref: '#/components/headers/Vary'}
        X-Accel-Buffering: {description: "Has nginx pass each event on at once.", schema: {type: string, const: 'no'}}
      content:
        text/event-stream:
          schema: {$ref: '#/components/schemas/WatchEvent'}
        application/x-ndjson:
          schema: {$ref: '#/components/schemas/WatchEvent'}
        application/json:
          schema: {$ref: '#/components/schemas/WatchAnswer'}
    NotLeader:
      description: "Another server leads: send it the same request."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Location: {$ref: '#/components/headers/Location'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Busy:
      description: "Try again in a moment."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Retry-After: {$ref: '#/components/headers/Retry-After'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    Unavailable:
      description: "No leader, a change of leader, or a shutdown."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        Retry-After: {$ref: '#/components/headers/Retry-After-Optional'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
    ReadProblem:
      description: "The key does not exist."
      headers:
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
      content:
        application/octet-stream:
          schema: {description: "A line of JSON that says of which cluster it is, then bytes."}
    Access:
      description: "Who you are."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Access'}
    AccessTurned:
      description: "It is so now."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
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
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/User'}
    Token:
      description: "The token."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Token'}
    Removed:
      description: "Whether there was one."
      headers:
        Cache-Control: {$ref: '#/components/headers/Cache-Control'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
      content:
        application/json:
          schema: {$ref: '#/components/schemas/Removed'}
    Problem:
      description: "What went wrong."
      headers:
        WWW-Authenticate: {$ref: '#/components/headers/WWW-Authenticate'}
        Cache-Control: {$ref: '#/components/headers/No-Store'}
        Raft-Node: {$ref: '#/components/headers/Raft-Node'}
        Raft-Term: {$ref: '#/components/headers/Raft-Term-Optional'}
        Raft-Leader: {$ref: '#/components/headers/Raft-Leader'}
        Raft-Leader-Url: {$ref: '#/components/headers/Raft-Leader-Url'}
        Kv-Revision: {$ref: '#/components/headers/Kv-Revision-Optional'}
        Raft-Consistency: {$ref: '#/components/headers/Raft-Consistency-Optional'}
        ETag: {$ref: '#/components/headers/ETag-Optional'}
        Vary: {$ref: '#/components/headers/Vary'}
        Allow: {$ref: '#/components/headers/Allow'}
      content:
        application/problem+json:
          schema: {$ref: '#/components/schemas/Problem'}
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
              keys: {type: integer}
              owner: {type: [string, 'null'], description: The user who created it.}
              lock: {type: [string, 'null'], description: The lock that it holds or waits for.}
              waiting: {type: boolean, description: True if the lease is waiting in the queue of `lock`; false if it holds the lock or has none.}
        more: {type: boolean}
        cursor: {type: string, description: Requests the next page.}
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
              created: {type: [string, 'null'], format: date-time, description: Null for tokens from before command version 5.}
              expires: {type: [string, 'null'], format: date-time}
    Name: {description: Of a user or role., type: string, pattern: '^[A-Za-z0-9._@-]{1,64}$'}
    Access:
      type: object
      additionalProperties: false
      required: [enabled, user, roles, grants, cluster]
      properties:
        enabled: {type: boolean}
        user: {description: "Null: nobody that is known here.", type: [string, 'null']}
        roles: {type: array, items: {$ref: '#/components/schemas/Name'}}
        grants: {description: "What you may do with keys and locks: while access is not limited, everything.", type: array, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {description: The same for the cluster., enum: [view, backup, operate, null]}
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
        user: {description: Whose the token is., const: operator}
        token: {description: "There when access was not limited before.", type: string, pattern: '^balsa_[A-Za-z0-9_-]{43}$'}
    Grant:
      type: object
      additionalProperties: false
      required: [prefix, rights]
      properties:
        prefix: {description: "Empty: all.", type: string}
        rights: {type: array, minItems: 1, items: {enum: [read, write, lock, watch]}}
    RoleDraft:
      type: object
      additionalProperties: false
      properties:
        grants: {type: array, maxItems: 64, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {enum: [view, backup, operate, null]}
    Role:
      type: object
      additionalProperties: false
      required: [name, grants, cluster]
      properties:
        name: {$ref: '#/components/schemas/Name'}
        grants: {type: array, items: {$ref: '#/components/schemas/Grant'}}
        cluster: {enum: [view, backup, operate, null]}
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
        tokens: {description: What his tokens are called; none of them can be used., type: array, items: {type: string, pattern: '^[0-9a-f]{16}$'}}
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
        deleted: {enum: [0, 1]}
    Revision: {type: integer, minimum: 0}
    Ttl: {description: "1s to 365d.", type: string, pattern: '^[0-9]{1,9}(ms|s|m|h|d)$'}
    Lease:
      type: object
      additionalProperties: false
      required: [lease, ttlMillis]
      properties:
        lease: {description: What it is called., type: integer, minimum: 1}
        ttlMillis: {type: integer, minimum: 1000}
    LeaseFound:
      type: object
      additionalProperties: false
      required: [lease, ttlMillis, remainingMillis, keys]
      properties:
        lease: {type: integer, minimum: 1}
        ttlMillis: {type: integer, minimum: 1000}
        remainingMillis: {type: integer, minimum: 1}
        keys: {description: How many end with it., type: integer, minimum: 0}
    Held:
      type: object
      additionalProperties: false
      required: [name, fence, ttlMillis]
      properties:
        name: {type: string, minLength: 1}
        fence: {description: "For `If-Fence`; also the lease to keep alive.", type: integer, minimum: 1}
        ttlMillis: {type: integer, minimum: 1000}
    Queued:
      type: object
      additionalProperties: false
      required: [name, lease, ttlMillis]
      properties:
        name: {type: string, minLength: 1}
        lease: {description: "The place, to keep alive; the fence once it holds the lock.", type: integer, minimum: 1}
        ttlMillis: {type: integer, minimum: 1000}
    Holder:
      type: object
      additionalProperties: false
      required: [name, fence, value, ttlMillis, remainingMillis]
      properties:
        name: {type: string, minLength: 1}
        fence: {type: integer, minimum: 1}
        value: {description: What the holder says of itself., type: string}
        ttlMillis: {type: integer, minimum: 1000}
        remainingMillis: {description: "Before the lock is another's, unless it is kept alive.", type: integer, minimum: 1}
        queue:
          description: "With `queue`: who waits for it, the next one first; up to 1,000, in a list 10."
          type: array
          items:
            type: object
            additionalProperties: false
            required: [lease, value, ttlMillis, remainingMillis]
            properties:
              lease: {description: "The place; the fence once it holds the lock.", type: integer, minimum: 1}
              value: {description: What who waits says of itself., type: string}
              ttlMillis: {type: integer, minimum: 1000}
              remainingMillis: {description: "Before the place is given up, unless it is kept alive.", type: integer, minimum: 1}
        queueIsLonger: {description: "With `queue`: more wait than are told.", type: boolean}
    Holders:
      type: object
      additionalProperties: false
      required: [items, more, revision]
      properties:
        items: {type: array, items: {$ref: '#/components/schemas/Holder'}}
        more: {type: boolean}
        cursor: {type: string}
        revision: {$ref: '#/components/schemas/Revision'}
    NodeId: {type: string, pattern: '^n[1-9][0-9]*$'}
    KeyValue:
      type: object
      additionalProperties: false
      required: [key, value, encoding, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        value: {type: string}
        encoding: {description: How `value` stands for the bytes., enum: [utf8, base64]}
        version: {description: 1 when created; one more at each write., type: integer, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The lease with which the key ends., type: integer, minimum: 1}
    WatchEvent:
      oneOf:
        - title: A key was written, or is there
          type: object
          additionalProperties: false
          required: [type, revision, key, value, encoding, version, createRevision, modRevision]
          properties:
            type: {const: put}
            revision: {$ref: '#/components/schemas/Revision'}
            key: {type: string, minLength: 1}
            value: {type: string}
            encoding: {description: How `value` stands for the bytes., enum: [utf8, base64]}
            version: {type: integer, minimum: 1}
            createRevision: {$ref: '#/components/schemas/Revision'}
            modRevision: {$ref: '#/components/schemas/Revision'}
            lease: {description: The lease with which the key ends., type: integer, minimum: 1}
            more: {$ref: '#/components/schemas/More'}
        - title: A key was deleted
          type: object
          additionalProperties: false
          required: [type, revision, key]
          properties:
            type: {const: delete}
            revision: {$ref: '#/components/schemas/Revision'}
            key: {type: string, minLength: 1}
            expired: {description: "The time of its lease was over.", type: boolean}
            more: {$ref: '#/components/schemas/More'}
        - title: A lock has another holder, or has one
          type: object
          additionalProperties: false
          required: [type, revision, name, fence, value]
          properties:
            type: {const: lock}
            revision: {$ref: '#/components/schemas/Revision'}
            name: {type: string, minLength: 1}
            fence: {description: "0: nobody holds it.", type: integer, minimum: 0}
            value: {description: What the holder says of itself., type: string}
            more: {$ref: '#/components/schemas/More'}
        - title: Everything up to this revision was told
          type: object
          additionalProperties: false
          required: [type, revision]
          properties:
            type: {const: progress}
            revision: {$ref: '#/components/schemas/Revision'}
        - title: Changes were lost
          type: object
          additionalProperties: false
          required: [type, oldest]
          properties:
            type: {const: compacted}
            oldest: {description: The first revision that a watch can begin with., type: integer, minimum: 1}
        - title: The server is cut off from the others
          type: object
          additionalProperties: false
          required: [type]
          properties:
            type: {const: no-leader}
    More: {description: 'What follows belongs to it: this is no place to go on from.', const: true}
    WatchAnswer:
      type: object
      additionalProperties: false
      required: [events, next]
      properties:
        events: {type: array, items: {$ref: '#/components/schemas/WatchEvent'}}
        next: {description: The `from` of the next request., type: integer, minimum: 1}
    KeyOnly:
      type: object
      additionalProperties: false
      required: [key, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        version: {type: integer, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The lease with which the key ends., type: integer, minimum: 1}
    Previous:
      description: With `?prev`; null when there was none.
      oneOf:
        - type: 'null'
        - $ref: '#/components/schemas/KeyValue'
    Written:
      type: object
      additionalProperties: false
      required: [key, version, createRevision, modRevision]
      properties:
        key: {type: string, minLength: 1}
        version: {type: integer, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
        lease: {description: The lease with which the key ends., type: integer, minimum: 1}
        prev: {$ref: '#/components/schemas/Previous'}
    Deleted:
      type: object
      additionalProperties: false
      required: [deleted, revision]
      properties:
        deleted: {type: integer, minimum: 0}
        revision: {$ref: '#/components/schemas/Revision'}
        prev: {$ref: '#/components/schemas/Previous'}
    Page:
      type: object
      additionalProperties: false
      required: [items, more, revision]
      properties:
        items:
          type: array
          maxItems: 1000
          items:
            oneOf:
              - $ref: '#/components/schemas/KeyValue'
              - $ref: '#/components/schemas/KeyOnly'
        folders:
          type: array
          items: {type: string, minLength: 1}
        more: {type: boolean}
        cursor: {description: When there is more., type: string, pattern: '^[A-Za-z0-9_-]+$'}
        revision: {$ref: '#/components/schemas/Revision'}
    Count:
      type: object
      additionalProperties: false
      required: [count, capped, revision]
      properties:
        count: {type: integer, minimum: 0, maximum: 100000}
        capped: {description: There are more than were counted., type: boolean}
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
              - $ref: '#/components/schemas/BatchKeepAlive'
    BatchPut:
      type: object
      additionalProperties: false
      required: [op, key, value]
      properties:
        op: {const: put}
        key: {type: string, minLength: 1}
        value: {type: string}
        encoding: {description: How `value` stands for the bytes., enum: [utf8, base64], default: utf8}
        ifMatch: {$ref: '#/components/schemas/Match'}
        ifNoneMatch: {description: Create only., const: '*'}
        ttl: {$ref: '#/components/schemas/Ttl'}
        lease: {description: The lease with which the key ends., type: integer, minimum: 1}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
    BatchGet:
      type: object
      additionalProperties: false
      required: [op, key]
      properties:
        op: {const: get}
        key: {type: string, minLength: 1}
        ifMatch: {$ref: '#/components/schemas/Match'}
        ifNoneMatch: {$ref: '#/components/schemas/Match'}
    BatchDelete:
      type: object
      additionalProperties: false
      required: [op, key]
      properties:
        op: {const: delete}
        key: {type: string, minLength: 1}
        ifMatch: {$ref: '#/components/schemas/Match'}
        fence: {$ref: '#/components/schemas/Fence'}
        idempotencyKey: {$ref: '#/components/schemas/IdempotencyKey'}
    BatchKeepAlive:
      type: object
      additionalProperties: false
      required: [op, lease]
      properties:
        op: {const: keepalive}
        lease: {type: integer, minimum: 1}
    Fence: {description: "Only while this lock is held with this fence: `NAME=FENCE`, as in `If-Fence`.", type: string, pattern: '^.+=[1-9][0-9]{0,17}$'}
    Txn:
      type: object
      additionalProperties: false
      anyOf:
        - required: [then]
        - required: [else]
      properties:
        if:
          type: array
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnCondition'}
        then:
          type: array
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnOperation'}
        else:
          type: array
          maxItems: 128
          items: {$ref: '#/components/schemas/TxnOperation'}
    TxnCondition:
      description: One comparison, by equality. The numbers of a key that does not exist are 0.
      type: object
      additionalProperties: false
      required: [key]
      oneOf:
        - required: [modRevision]
        - required: [createRevision]
        - required: [version]
        - required: [value]
        - required: [exists]
      properties:
        key: {type: string, minLength: 1}
        modRevision: {$ref: '#/components/schemas/Revision'}
        createRevision: {$ref: '#/components/schemas/Revision'}
        version: {type: integer, minimum: 0}
        value: {type: string}
        encoding: {description: How `value` stands for the bytes., enum: [utf8, base64], default: utf8}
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
            value: {type: string}
            encoding: {description: How `value` stands for the bytes., enum: [utf8, base64], default: utf8}
            lease: {description: The lease with which the key ends., type: integer, minimum: 1}
        delete: {$ref: '#/components/schemas/TxnKey'}
        get: {$ref: '#/components/schemas/TxnKey'}
        incr:
          type: object
          additionalProperties: false
          required: [key]
          properties:
            key: {type: string, minLength: 1}
            by: {description: May be negative., type: integer, format: int64, default: 1}
    TxnKey:
      type: object
      additionalProperties: false
      required: [key]
      properties:
        key: {type: string, minLength: 1}
    TxnResults:
      type: object
      additionalProperties: false
      required: [succeeded, revision, results]
      properties:
        succeeded: {description: Whether all conditions held., type: boolean}
        revision: {$ref: '#/components/schemas/Revision'}
        results:
          type: array
          maxItems: 128
          items:
            oneOf:
              - {description: A `get` of a key that does not exist., type: 'null'}
              - $ref: '#/components/schemas/KeyValue'
              - $ref: '#/components/schemas/KeyOnly'
              - $ref: '#/components/schemas/Deleted'
              - $ref: '#/components/schemas/Incremented'
    Incremented:
      type: object
      additionalProperties: false
      required: [value, key, version, createRevision, modRevision]
      properties:
        value: {description: The new number., type: integer, format: int64}
        key: {type: string, minLength: 1}
        version: {type: integer, minimum: 1}
        createRevision: {$ref: '#/components/schemas/Revision'}
        modRevision: {$ref: '#/components/schemas/Revision'}
    Match:
      description: A modRevision, or `*` for any.
      oneOf:
        - {type: integer, minimum: 1}
        - {const: '*'}
    IdempotencyKey: {description: "The name of this write, 1 to 128 bytes of UTF-8.", type: string, minLength: 1}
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
              status: {description: The status that the operation would have had by itself., type: integer}
              retryAfter: {description: "With an error: seconds to wait.", type: integer, minimum: 0}
              location: {description: "With 307: where to send the operation, in a batch.", type: string}
            unevaluatedProperties: false
            oneOf:
              - title: A put that took place
                required: [key, version, createRevision, modRevision]
                properties:
                  status: {enum: [200, 201]}
                  key: {type: string, minLength: 1}
                  version: {type: integer, minimum: 1}
                  createRevision: {$ref: '#/components/schemas/Revision'}
                  modRevision: {$ref: '#/components/schemas/Revision'}
                  lease: {description: The lease with which the key ends., type: integer, minimum: 1}
                not: {required: [value]}
              - title: A key that was read
                required: [key, value, encoding, version, createRevision, modRevision]
                properties:
                  status: {const: 200}
                  key: {type: string, minLength: 1}
                  value: {type: string}
                  encoding: {enum: [utf8, base64]}
                  version: {type: integer, minimum: 1}
                  createRevision: {$ref: '#/components/schemas/Revision'}
                  modRevision: {$ref: '#/components/schemas/Revision'}
                  lease: {type: integer, minimum: 1}
              - title: A delete that took place
                required: [deleted, revision]
                properties:
                  status: {const: 200}
                  deleted: {type: integer, minimum: 0}
                  revision: {$ref: '#/components/schemas/Revision'}
              - title: A lease that was kept alive
                required: [lease, ttlMillis]
                properties:
                  status: {const: 200}
                  lease: {type: integer, minimum: 1}
                  ttlMillis: {type: integer, minimum: 1000}
              - title: The caller has the current value
                properties:
                  status: {const: 304}
              - title: An error
                required: [type, title, detail, code, retryable, outcome]
                properties:
                  type: {type: string, pattern: '^urn:balsa:problem:[a-z_]+$'}
                  title: {type: string}
                  status: {anyOf: [{const: 307}, {minimum: 400}]}
                  detail: {type: string}
                  code: {$ref: '#/components/schemas/Problem/properties/code'}
                  retryable: {type: boolean}
                  outcome: {enum: [not_applied, unknown]}
                  leader: {$ref: '#/components/schemas/NodeId'}
                  limit: {type: integer, minimum: 0}
                  actual: {type: integer, minimum: 0}
                  holder: {type: integer, minimum: 0}
                  modRevision: {$ref: '#/components/schemas/Revision'}
    Cluster:
      type: object
      additionalProperties: false
      required: [clusterId, leader, leaderUrl, term, membershipRevision, failureTolerance, members]
      properties:
        clusterId: {type: string}
        leader: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        leaderUrl: {type: [string, 'null']}
        term: {type: integer, minimum: 0}
        membershipRevision: {description: Changes with each change of the members., type: integer, minimum: 0}
        failureTolerance: {description: How many voters may fail if all are up., type: integer, minimum: 0}
        currentFailureTolerance:
          description: How many more voters may fail right now. Only members that are `up` count; 0 without a leader.
          type: integer
          minimum: 0
        health:
          description: |
            `degraded`: there is a leader, but a member is down, cut off or behind, the store is full, or a certificate
            has expired. `unavailable`: there is no leader. `unknown`: something could not be checked.
          enum: [healthy, degraded, unavailable, unknown]
        healthSummary: {description: The verdict as human-readable text., type: string}
        findings:
          description: Problems and warnings, as in `balsa doctor --json`.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [name, where, what, mend]
            properties:
              name: {description: A stable identifier such as `member-down`., type: string}
              where: {description: A server id or `the cluster`., type: string}
              what: {description: The problem., type: string}
              mend: {description: How to fix it., type: string}
        members:
          description: Empty while the server waits to be told.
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
        role: {enum: [voter, learner]}
        autoPromote: {description: A learner that becomes a voter once it has caught up., type: boolean}
        raftAddress: {type: [string, 'null']}
        httpUrl: {type: [string, 'null']}
        dataDirectoryId: {description: The only disk on which its vote counts., type: [string, 'null']}
        isLeader: {type: boolean}
        health:
          description: A member is `up` if it responds and keeps up with the leader's log.
          enum: [up, behind, cut-off, down, unknown]
        matchIndex: {description: Known to be on its disk; only the leader says this., type: integer, minimum: 0}
        lag: {description: Entries that it is behind; only the leader says this., type: integer, minimum: 0}
        sinceContactMillis: {description: Only the leader says this., type: integer, minimum: -1}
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
        term: {type: integer, minimum: 0}
        at: {description: When it began; by one server's wall clock., type: string, format: date-time}
        trigger: {$ref: '#/components/schemas/ElectionTrigger'}
        leader: {description: Who won., oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        previousLeader: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        durationMillis: {description: From its begin until the leader was known., type: [integer, 'null'], minimum: 0}
        leaderlessMillis: {description: From the old leader's last word until the new leader was known., type: [integer, 'null'], minimum: 0}
        explanation: {type: string}
    ElectionTrigger:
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
      description: What one server knows, by its own clock; null where it does not know.
      type: object
      additionalProperties: false
      required: [node, at, trigger, outcome, leader, previousLeader, heartbeatAgeMillis, pauseMillis, commitMillis, durationMillis, leaderlessMillis, earlierAttempts, votes]
      properties:
        node: {$ref: '#/components/schemas/NodeId'}
        at: {type: string, format: date-time}
        trigger: {$ref: '#/components/schemas/ElectionTrigger'}
        outcome: {description: "`followed`: another server won.", enum: [won, followed, none]}
        leader: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        previousLeader: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        heartbeatAgeMillis: {description: How long ago it had heard from the previous leader., type: [integer, 'null'], minimum: 0}
        pauseMillis: {description: The longest pause of its process shortly before., type: [integer, 'null'], minimum: 0}
        commitMillis: {description: The longest commit of its log shortly before, type: [integer, 'null'], minimum: 0}
        durationMillis: {type: [integer, 'null'], minimum: 0}
        leaderlessMillis: {type: [integer, 'null'], minimum: 0}
        earlierAttempts: {description: How often this term was asked for before, and nothing came of it., type: integer, minimum: 0}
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
        preVote: {description: Only whether it would vote so., type: boolean}
        granted: {type: boolean}
        reason: {type: string}
    Unreachable:
      description: Servers that were asked and did not answer in time.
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
        raftAddress: {description: Where it listens for other servers., type: string}
        promote: {description: Make it a voter once it has caught up., type: boolean, default: true}
    Transfer:
      type: object
      additionalProperties: false
      properties:
        target: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
    Transferred:
      type: object
      additionalProperties: false
      required: [leader, leaderUrl, term, failureTolerance]
      properties:
        leader: {$ref: '#/components/schemas/NodeId'}
        leaderUrl: {type: [string, 'null']}
        term: {type: integer, minimum: 1}
        failureTolerance: {description: How many voters may fail if all are up., type: integer, minimum: 0}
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
        roomBytes: {description: What can still be written to its disk., type: integer, minimum: 0}
        quotaFreeBytes: {description: The unused part of its quota. Absent for servers of older versions., type: integer, minimum: 0}
        followers:
          description: The other servers, as the leader knows them; empty of any other server.
          type: array
          items:
            type: object
            additionalProperties: false
            required: [id, lag, sinceContactMillis]
            properties:
              id: {$ref: '#/components/schemas/NodeId'}
              lag: {description: Entries that it is behind., type: integer, minimum: 0}
              sinceContactMillis: {type: integer, minimum: -1}
        operations:
          description: |
            Counts since its process began: how many writes, on the leader, and reads took up to each bound, and at last how many took longer.
          type: object
          additionalProperties: false
          required: [upToMicros, writes, reads]
          properties:
            upToMicros: {type: array, items: {type: integer, minimum: 1}}
            writes: {type: array, items: {type: integer, minimum: 0}}
            reads: {type: array, items: {type: integer, minimum: 0}}
    Limits:
      type: object
      additionalProperties: false
      required: [keyBytes, valueBytes, requestBytes, batchOperations, batchBytes, batchAnswerBytes, txnEntries, txnBytes, txnAnswerBytes, appendPrefixBytes, leases, leaseKeys, ttlMillisLeast, ttlMillis, lockNameBytes, lockValueBytes, lockWaitMillis, lockWaits, requestLineBytes, headers, headerBytes, idempotencyKeyBytes, idempotencyKeys, idempotencyBytes, pipelinedRequests, pageItems, pageItemsDefault, pageBytes, delimiterBytes, countedKeys, deletedKeys, timeoutMillis, timeoutMillisDefault, stateBytes, diskFreeBytes, connections, watches, watchSelectors, watchWaitMillis, watchSilenceMillis, inFlightRequests, inFlightBytes, headMillis, bodyMillis, idleMillis]
      properties:
        keyBytes: {type: integer, minimum: 0}
        valueBytes: {type: integer, minimum: 0}
        requestBytes: {type: integer, minimum: 0}
        batchOperations: {type: integer, minimum: 0}
        batchBytes: {type: integer, minimum: 0}
        batchAnswerBytes: {description: Keys and values that the reads of one batch answer with., type: integer, minimum: 0}
        txnEntries: {description: 'Of each list of a transaction.', type: integer, minimum: 0}
        txnBytes: {type: integer, minimum: 0}
        txnAnswerBytes: {description: Keys and values that one transaction reads., type: integer, minimum: 0}
        appendPrefixBytes: {type: integer, minimum: 0}
        leases: {type: integer, minimum: 0}
        leaseKeys: {description: Of one lease., type: integer, minimum: 0}
        ttlMillisLeast: {type: integer, minimum: 0}
        ttlMillis: {type: integer, minimum: 0}
        lockNameBytes: {type: integer, minimum: 0}
        lockValueBytes: {type: integer, minimum: 0}
        lockWaitMillis: {description: Of one request., type: integer, minimum: 0}
        lockWaits: {description: Clients that wait for locks at once., type: integer, minimum: 0}
        requestLineBytes: {type: integer, minimum: 0}
        headers: {type: integer, minimum: 0}
        headerBytes: {type: integer, minimum: 0}
        idempotencyKeyBytes: {type: integer, minimum: 0}
        idempotencyKeys: {description: 'So many are remembered, the newest ones.', type: integer, minimum: 0}
        idempotencyBytes: {description: 'What they and the outcomes kept with them may take; with more, the oldest go.', type: integer, minimum: 0}
        pipelinedRequests:
          type: integer
          minimum: 0
          description: Of one connection, under way at once; answered in their order. Reads beside reads, writes of keys beside writes of keys; anything else waits for what came before it.
        pageItems: {type: integer, minimum: 0}
        pageItemsDefault: {type: integer, minimum: 0}
        pageBytes: {type: integer, minimum: 0}
        delimiterBytes: {type: integer, minimum: 0}
        countedKeys: {type: integer, minimum: 0}
        deletedKeys: {type: integer, minimum: 0}
        timeoutMillis: {type: integer, minimum: 0}
        timeoutMillisDefault: {type: integer, minimum: 0}
        stateBytes: {description: 'What the state may take: with more, writes are refused with 507.', type: integer}
        diskFreeBytes: {description: 'What must stay free on the disk of each server, pages that can be used again included.', type: integer}
        connections: {type: integer, minimum: 0}
        watches: {description: Of one server., type: integer, minimum: 0}
        watchSelectors: {description: Keys and prefixes of one watch., type: integer, minimum: 0}
        watchWaitMillis: {type: integer, minimum: 0}
        watchSilenceMillis: {description: 'A watch that has nothing to tell for this long, or up to a fifth less or more, tells of its `progress`.', type: integer, minimum: 0}
        inFlightRequests: {type: integer, minimum: 0}
        inFlightBytes: {type: integer, minimum: 0}
        responseBytes: {description: Memory for large responses and watch events that clients have not read yet., type: integer, minimum: 0}
        reservedLocks: {description: Locks with a value that are still granted when the store is full., type: integer, minimum: 0}
        headMillis: {type: integer, minimum: 0}
        bodyMillis: {type: integer, minimum: 0}
        idleMillis: {type: integer, minimum: 0}
    Status:
      type: object
      additionalProperties: false
      required: [id, role, leader, leaderUrl, term, revision, firstLogIndex, snapshotIndex, lastLogIndex, commitIndex, lastApplied, writesPending, readsPending, unappliedBytes, leaderChanges, comparedIndex, readLeases, holdsLease, logBytes, stateBytes, writable, setAsideStores, setAsideBytes, version, clusterId, uptimeSeconds]
      properties:
        id: {$ref: '#/components/schemas/NodeId'}
        role: {enum: [follower, pre-candidate, candidate, leader]}
        leader: {oneOf: [{type: 'null'}, {$ref: '#/components/schemas/NodeId'}]}
        leaderUrl: {type: [string, 'null']}
        memberUrls: {type: array, items: {type: string}, description: The advertised URLs of the members that this server has been connected to.}
        term: {type: integer, minimum: 0}
        revision: {type: integer, minimum: 0}
        firstLogIndex: {type: integer, minimum: 1, description: The oldest entry that the log has. A follower that needs an older one gets a snapshot.}
        snapshotIndex: {type: integer, minimum: 0, description: What the state on disk has applied. A snapshot made now would end here.}
        lastLogIndex: {type: integer, minimum: 0}
        commitIndex: {type: integer, minimum: 0}
        lastApplied: {type: integer, minimum: 0}
        writesPending: {type: integer, minimum: 0}
        readsPending: {type: integer, minimum: 0}
        unappliedBytes: {type: integer, minimum: 0}
        leaderChanges: {type: integer, minimum: 0}
        comparedIndex: {type: integer, minimum: 0, description: 'Servers compare their states all the time. The last index at which this server''s was what a majority of the voters had; 0 when none was compared since it started.'}
        readLeases: {type: boolean, description: 'Whether this server takes part in reads by lease (`--read-leases`).'}
        holdsLease: {type: boolean, description: Whether a read by lease would find one here now.}
        logBytes: {type: integer, minimum: 0}
        stateBytes: {type: integer, minimum: 0}
        writable: {description: 'Whether there is room for writes that make the state grow, as far as this server knows.', type: boolean}
        setAsideStores: {description: Damaged stores that this server has set aside in its data directory; they are never deleted., type: integer, minimum: 0}
        setAsideBytes: {description: What they take on disk., type: integer, minimum: 0}
        version: {type: string}
        clusterId: {type: string}
        uptimeSeconds: {type: integer, minimum: 0}
        dataDirectoryId: {type: string}
        commandVersion: {description: The cluster's command version. Releases that do not support it are rejected., type: integer, minimum: 1}
        authentication:
          description: "`turned_off`: this server has `--auth`, but `balsa access off` overrides it."
          enum: ['on', 'off', turned_off]
        certificateExpiresAt: {description: When the first of its TLS certificates expires., type: [string, 'null'], format: date-time}
    Version:
      type: object
      additionalProperties: false
      required: [version, clusterId, java]
      properties:
        version: {type: string}
        clusterId: {type: string}
        java: {type: string}
    Problem:
      description: RFC 9457.
      type: object
      additionalProperties: false
      required: [type, title, status, detail, code, retryable, outcome]
      properties:
        type: {type: string, pattern: '^urn:balsa:problem:[a-z_]+$'}
        title: {type: string}
        status: {type: integer, minimum: 300, maximum: 599}
        detail: {type: string}
        code:
          enum:
            - bad_request
            - unauthenticated
            - forbidden
            - role_not_found
            - user_not_found
            - role_in_use
            - operator_stays
            - cross_site
            - compacted
            - key_not_found
            - lease_not_found
            - lock_held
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
            - space_quota
            - busy
            - headers_too_large
            - not_leader
            - no_leader
            - version_not_supported
            - not_known_to_all
            - batch_full
            - response_dropped
            - stopping
            - read_timeout
            - commit_timeout
            - leader_changed
            - stopped
            - transfer_timeout
            - internal
        retryable: {description: Sending the same request again is safe and may succeed., type: boolean}
        outcome: {enum: [not_applied, unknown]}
        leader: {$ref: '#/components/schemas/NodeId'}
        limit: {type: integer, minimum: 0}
        actual: {type: integer, minimum: 0}
        holder: {description: 'With `lock_held` and `fence_lost`: the fence of whoever holds the lock; 0: nobody.', type: integer, minimum: 0}
        value: {description: 'With `lock_held`: what the holder says of itself.', type: string}
        lease: {description: 'With `lock_held`: the place in the queue that is kept for this `Idempotency-Key`.', type: integer, minimum: 1}
        oldest: {description: 'With `compacted`: the first revision that a watch can begin with.', type: integer, minimum: 1}
        modRevision: {$ref: '#/components/schemas/Revision'}
