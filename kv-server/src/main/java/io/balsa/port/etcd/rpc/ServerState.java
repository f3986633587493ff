package io.balsa.port.etcd.rpc;

import io.balsa.kv.Credential;
import org.jspecify.annotations.Nullable;

/** What the port needs to know about its server in order to admit and end calls. Thread-safe. */
public interface ServerState {
    /** Returns the user that a credential belongs to, or null if there is none. */
    @Nullable
    String userOf(Credential credential);

    /** Returns the credential for a valid token that {@code Authenticate} issued for a password, or else null. */
    @Nullable
    Credential sessionOf(String token, boolean acceptsExpired);

    /** Returns whether, by this server's own state, authentication is off or the caller is a valid user. */
    boolean accepts(Call<?> call);

    /**
     * Runs {@code next} if a majority confirms that authentication is off or the caller is a valid user. If not, fails
     * the call.
     */
    void authenticate(Call<?> call, Runnable next);

    /** Returns whether this server knows a leader. */
    boolean hasLeader();

    /** Returns whether this server has been removed from its cluster. */
    boolean isRemoved();
}
