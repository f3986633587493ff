package io.balsa.client.internal.protocol;

import io.balsa.client.Holder;
import io.balsa.client.LockInfo;
import io.balsa.client.LockPage;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;

/** Reads the responses that describe locks. */
public final class LockResponses {
    private LockResponses() {}

    public static LockInfo lock(JsonFields lock) throws IOException {
        Holder holder = new Holder(
                lock.text("name"),
                lock.number("fence"),
                lock.text("value", ""),
                lock.millis("ttlMillis"),
                lock.millis("remainingMillis"));
        return new LockInfo(holder, lock.objects("queue", LockResponses::waiter), lock.flag("queueIsLonger"));
    }

    public static LockPage page(HttpTransport.Reply reply) throws IOException {
        JsonFields page = JsonFields.of(reply);
        return new LockPage(page.objects("items", LockResponses::lock), page.textOrNull("cursor"));
    }

    private static LockInfo.QueueEntry waiter(JsonFields waiter) throws IOException {
        return new LockInfo.QueueEntry(
                waiter.number("lease"),
                waiter.text("value", ""),
                waiter.millis("ttlMillis"),
                waiter.millis("remainingMillis"));
    }
}
