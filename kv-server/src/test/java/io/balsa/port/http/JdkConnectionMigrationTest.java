package io.balsa.port.http;

import org.junit.jupiter.api.Tag;

/** The same with the JDK's sockets. */
@Tag("slow")
final class JdkConnectionMigrationTest extends ConnectionMigrationTest {
    @Override
    boolean nativeSockets() {
        return false;
    }
}
