"""Leader election on Balsa's HTTP API, with the standard library only.

Usage: python3 election.py NAME VALUE
Reads BALSA_ENDPOINTS and, if they are set, BALSA_TOKEN_FILE and BALSA_CACERT.
"""

import contextlib
import http.client
import json
import logging
import os
import signal
import ssl
import sys
import threading
import time
import uuid
from pathlib import Path
from urllib.parse import quote, urlsplit

TTL = 15  # seconds
log = logging.getLogger("election")


class Unavailable(Exception):
    """No server completed the request in time. A write may still be applied."""


class Rejected(Exception):
    """The servers rejected the request, for example for lack of a permission."""


class Lost(Exception):
    """The term cannot continue, usually because its lease no longer holds the lock or its position in the queue."""


def now():
    """Returns monotonic time, which on Linux includes the time that the machine was suspended."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) if sys.platform == "linux" else time.monotonic()


class Cluster:
    """Sends requests that are safe to repeat, and moves to the next server after a failure."""

    def __init__(self):
        self.urls = os.environ.get("BALSA_ENDPOINTS", "http://127.0.0.1:8081").split(",")
        self.token_file = os.environ.get("BALSA_TOKEN_FILE")
        self.tls = ssl.create_default_context(cafile=os.environ.get("BALSA_CACERT"))
        self.current = 0
        self.uuid = None  # The first cluster that serves a request. Servers of any other cluster are skipped.
        self.revision = None

    def idempotency_headers(self):
        """Returns the headers that all attempts of one write must share. Needs a recent response."""
        return {"Idempotency-Key": str(uuid.uuid4()), "Idempotency-Since": self.revision}

    def call(self, method, path, body=None, headers=None, wait=0):
        """Returns the JSON response. `wait` is the time for which the server may delay it."""
        # With Raft-Forward, every server accepts writes, and none redirects.
        headers = {"Raft-Forward": "true", **(headers or {})}
        if self.uuid:
            headers["Raft-Cluster"] = self.uuid
        if self.token_file:
            headers["Authorization"] = "Bearer " + Path(self.token_file).read_text().strip()
        deadline = now() + TTL / 3
        while True:
            server = self.current
            try:
                status, reply = self._send(self.urls[server], method, path, body, headers, wait + TTL / 8)
                if status < 300 or reply.get("code") in ("lock_held", "not_held"):
                    return reply
                error = f"{status} {reply.get('code')}: {reply.get('detail')}"
                if reply.get("code") in ("lease_not_found", "fence_lost", "idempotency_key_forgotten"):
                    raise Lost(error)
                if 400 <= status < 500 and status not in (408, 421, 429):
                    raise Rejected(error)
            except (OSError, http.client.HTTPException, json.JSONDecodeError) as failure:
                error = repr(failure)
            self.current = (server + 1) % len(self.urls)
            if now() > deadline:
                raise Unavailable(f"{self.urls[server]}: {error}")
            time.sleep(0.1)

    def _send(self, url, method, path, body, headers, timeout):
        address = urlsplit(url)
        if address.scheme == "https":
            connection = http.client.HTTPSConnection(address.netloc, timeout=timeout, context=self.tls)
        else:
            connection = http.client.HTTPConnection(address.netloc, timeout=timeout)
        with contextlib.closing(connection):
            connection.request(method, path, body, headers)
            response = connection.getresponse()
            if response.headers["Kv-Revision"]:
                self.revision = response.headers["Kv-Revision"]
                self.uuid = self.uuid or response.headers["Raft-Cluster"]
            return response.status, json.load(response)


class Term:
    """An entry in the lock's queue, which a background thread renews. Its lease ID is the fencing token."""

    def __init__(self, cluster, name, value):
        self._cluster = cluster
        self._name = quote(name, safe="")
        self._lock = f"/v1/locks?name={self._name}"  # A proxy could change a name in the path.
        self._ended = threading.Event()
        self._has_led = False
        self._renewed_at, self.fence = self._join(value)
        threading.Thread(target=self._renew, daemon=True).start()

    def _join(self, value):
        self._cluster.call("GET", self._lock)  # Fetches a recent revision.
        # All attempts share these headers, so that they create only one queue entry.
        headers = self._cluster.idempotency_headers()
        body = json.dumps({"ttl": f"{TTL}s", "value": value})
        while True:
            sent = now()
            try:
                entry = self._cluster.call("POST", f"{self._lock}&queue", body, headers)
                return sent, entry.get("fence") or entry["lease"]
            except Unavailable as error:
                log.warning("cannot join the election: %s", error)

    def _renew(self):
        while self.sleep(self._renewed_at + TTL / 4 - now()):
            sent = now()  # The servers count the TTL from a later moment, so this side expires first.
            try:
                self._cluster.call("POST", f"/v1/leases/{self.fence}/keepalive")
                if self.is_alive():
                    self._renewed_at = sent
            except Unavailable as error:
                log.warning("cannot renew the lease: %s", error)
            except (Lost, Rejected) as error:
                log.warning("lost the lease: %s", error)
                self._ended.set()

    def _remaining(self):
        return self._renewed_at + TTL * 2 / 3 - now()

    def is_alive(self):
        """Returns False once the lease is lost. The work then has a third of the TTL to stop."""
        if self._remaining() <= 0 and not self._ended.is_set():
            log.warning("lost the lease: it was not renewed in time")
            self._ended.set()
        return not self._ended.is_set()

    def sleep(self, seconds):
        """Sleeps until the time has passed or the lease is lost, and returns is_alive()."""
        end = now() + seconds
        while self.is_alive() and now() < end:
            self._ended.wait(min(end - now(), self._remaining()))
        return self.is_alive()

    def await_leadership(self):
        """Returns True when this entry holds the lock, or False if the lease is lost first."""
        while self.is_alive():
            with contextlib.suppress(Unavailable):
                reply = self._cluster.call("GET", f"{self._lock}&place={self.fence}&wait=5s", wait=5)
                if reply.get("code") != "lock_held":
                    break
        self._has_led = self.is_alive()
        return self._has_led

    def put(self, key, value):
        """Writes a key only if this term still holds the lock, and raises Lost otherwise."""
        headers = {"If-Fence": f"{self._name}={self.fence}", **self._cluster.idempotency_headers()}
        # A proxy may repeat a PUT or DELETE, but not a POST.
        self._cluster.call("POST", f"/v1/kv?key={quote(key, safe='')}&method=PUT", value.encode(), headers)

    def close(self):
        """Resigns, or leaves the queue. Leases do not age in an outage, so this then continues in the background."""
        self._ended.set()
        cause = "not_renewed" if self._has_led and self._remaining() <= 0 else "resigned"
        revoker = threading.Thread(target=self._revoke, args=(cause,), daemon=True)
        revoker.start()
        revoker.join(TTL / 3)

    def _revoke(self, cause):
        # The lock history shows this reason. Revoking twice is harmless, so it needs no Idempotency-Since.
        headers = {"Idempotency-Key": f"reason/{uuid.uuid4()}/{cause}"}
        with contextlib.suppress(Lost, Rejected):
            while True:
                with contextlib.suppress(Unavailable):
                    self._cluster.call("POST", f"/v1/leases/{self.fence}?method=DELETE", headers=headers)
                    return


def elect(cluster, name, value, work):
    """Calls work(term) whenever this process is elected. Resigns after it has returned, and rejoins."""
    while True:
        try:
            with contextlib.closing(Term(cluster, name, value)) as term:
                if term.await_leadership():
                    log.info("elected with fencing token %d", term.fence)
                    work(term)
        except (Lost, Unavailable) as error:
            log.warning("rejoining the election: %s", error)
        time.sleep(0.25)


def main(name, value):
    def work(term):
        while term.is_alive():
            term.put(f"{name}/heartbeat", value)  # Your work goes here.
            term.sleep(1)

    logging.basicConfig(level=logging.INFO, format="%(asctime)s %(message)s")
    for stop in (signal.SIGINT, signal.SIGTERM):
        signal.signal(stop, lambda *_: sys.exit())  # Unwinds the work, and then resigns.
    try:
        elect(Cluster(), name, value, work)
    except Rejected as error:
        sys.exit(str(error))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(*sys.argv[1:])
