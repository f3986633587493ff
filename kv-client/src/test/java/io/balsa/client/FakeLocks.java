package io.balsa.client;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fake of the lock API for one lock. Its leases never expire; they must be revoked. */
public final class FakeLocks implements FakeServer.Script {
    private static final Pattern LEASE = Pattern.compile("/v1/leases/([0-9]+)(/keepalive)?.*");
    private static final Pattern NAME = Pattern.compile("/v1/locks(?:/|\\?name=)([^?&]*).*");
    private static final Pattern PLACE = Pattern.compile(".*[?&]place=([0-9]+).*[?&]wait=([0-9]+)ms.*");

    private final List<Long> queue = new ArrayList<>();
    private final Map<String, Long> byKey = new HashMap<>();
    private long last = 100;

    /** Adds a new lease to the lock's queue, and returns its ID. */
    public synchronized long enqueue() {
        queue.add(++last);
        return last;
    }

    public synchronized void revoke(long lease) {
        queue.remove(lease);
        notifyAll();
    }

    synchronized List<Long> queue() {
        return List.copyOf(queue);
    }

    @Override
    public Response respond(Request request) throws InterruptedException {
        Response response = respondForJob(request);
        Matcher name = NAME.matcher(request.target());
        String quoted = '"' + (name.matches() ? URLDecoder.decode(name.group(1), StandardCharsets.UTF_8) : "job") + '"';
        return new Response(
                response.status(), response.headers(), response.body().replace("\"job\"", quoted));
    }

    private Response respondForJob(Request request) throws InterruptedException {
        Matcher lease = LEASE.matcher(request.target());
        if (lease.matches()) {
            return handleLease(request.method(), Long.parseLong(lease.group(1)));
        }
        if (request.method().equals("POST")) {
            return acquire(request);
        }
        Matcher place = PLACE.matcher(request.target());
        return place.matches() ? await(Long.parseLong(place.group(1)), Long.parseLong(place.group(2))) : holder();
    }

    private synchronized Response handleLease(String method, long lease) {
        if (!queue.contains(lease)) {
            return Response.problem(404, "lease_not_found", "not_applied", false);
        }
        if (method.equals("DELETE")) {
            revoke(lease);
            return Response.json(200, "{\"deleted\":0,\"revision\":1}");
        }
        return Response.json(200, "{\"lease\":" + lease + ",\"ttlMillis\":3000}");
    }

    private synchronized Response acquire(Request request) {
        boolean queues = request.target().contains("queue");
        if (!queues && !queue.isEmpty()) {
            return Response.problem(409, "lock_held", "not_applied", false);
        }
        long lease = byKey.computeIfAbsent(request.header("Idempotency-Key"), key -> enqueue());
        return queue.get(0) == lease
                ? Response.json(201, "{\"name\":\"job\",\"fence\":" + lease + ",\"ttlMillis\":3000}")
                : Response.json(202, "{\"name\":\"job\",\"lease\":" + lease + ",\"ttlMillis\":3000}");
    }

    private synchronized Response await(long lease, long millis) throws InterruptedException {
        long end = System.nanoTime() + millis * 1_000_000;
        while (queue.indexOf(lease) > 0 && System.nanoTime() < end) {
            wait(Math.max(1, (end - System.nanoTime()) / 1_000_000));
        }
        return queue.indexOf(lease) == 0
                ? holder()
                : queue.contains(lease)
                        ? Response.problem(409, "lock_held", "not_applied", false)
                        : Response.problem(404, "lease_not_found", "not_applied", false);
    }

    private synchronized Response holder() {
        return queue.isEmpty()
                ? Response.problem(404, "not_held", "not_applied", false)
                : Response.json(
                        200,
                        "{\"name\":\"job\",\"fence\":" + queue.get(0)
                                + ",\"value\":\"here\",\"ttlMillis\":3000,\"remainingMillis\":2500}");
    }
}
