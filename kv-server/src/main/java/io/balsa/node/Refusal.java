package io.balsa.node;

/** The reason why a request was rejected. A rejected request has not been applied and never will be. */
public enum Refusal {
    /** Another server is the leader, and the request should be sent there. */
    NOT_LEADER,
    /** No leader is known at the moment. */
    NO_LEADER,
    /** A leadership transfer is in progress; retry shortly. */
    TRANSFERRING,
    /** The server is overloaded: too many requests or bytes are queued. */
    BUSY,
    /** The quota is exceeded or a server is low on disk space. Only writes that do not grow the state are accepted. */
    SPACE_QUOTA,
    /** A member does not support the version of this command. */
    NOT_KNOWN_TO_ALL,
    /** A read waited too long for a majority or for the state to catch up. */
    TIMEOUT,
    /** This server is shutting down. */
    STOPPING
}
