package io.balsa.client.internal.net;

import java.io.IOException;
import javax.net.ssl.SSLContext;

/** The origin of a client's TLS context. */
public interface TlsSource {
    /** Whether a source has a client certificate. */
    enum ClientCertificate {
        PRESENT,
        ABSENT,
        UNKNOWN
    }

    /** Returns a value that stays equal for as long as the context need not be read again. */
    Object version() throws IOException;

    /** Returns the current context. The message of an exception names the unusable input. */
    SSLContext read() throws IOException;

    /** Returns the location of the trusted CAs, for error messages. */
    String trusted();

    ClientCertificate clientCertificate();
}
