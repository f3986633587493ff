package io.balsa.client;

/** Creates clients without write sessions, for scripted servers that expect no status query before the first write. */
final class PlainClients {
    private PlainClients() {}

    static ClientBuilder builder() {
        return BalsaClient.builder().writeSessions(false);
    }

    static BalsaClient connect(String... urls) {
        return builder().endpoints(urls).build();
    }
}
