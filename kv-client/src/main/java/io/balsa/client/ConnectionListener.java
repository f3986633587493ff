package io.balsa.client;

/** Is notified, on the event loop, when a connection opens or closes. */
interface ConnectionListener {
    /** Returns whether the notifications have no recipient and can be skipped. */
    boolean isEmpty();

    void connected(Endpoint server);

    void disconnected(Endpoint server);
}
