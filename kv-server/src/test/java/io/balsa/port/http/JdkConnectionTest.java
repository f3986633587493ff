package io.balsa.port.http;

import org.junit.jupiter.api.Tag;

/** The same with the JDK's sockets. */
@Tag("slow")
final class JdkConnectionTest extends ConnectionTest {
    @Override
    boolean nativeSockets() {
        return false;
    }
}
