package io.balsa.client.internal.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostResolverTest {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";

    @Test
    void customHostsFileIsReadAgainToBypassTheCache(@TempDir Path directory) throws IOException {
        InetAddress cached = InetAddress.getAllByName("localhost")[0]; // The JVM reads the property only before this.
        Path file = Files.writeString(directory.resolve("hosts"), "# moved\r\n\r\n127.0.0.9\tother balsa # new\r\n");
        HostResolver names = new HostResolver(host -> new InetAddress[] {cached}, Executors.newSingleThreadExecutor());
        System.setProperty(HOSTS_FILE, file.toString());
        try {
            assertThat(names.lookUp("balsa", false).join()).containsExactly(cached);
            assertThat(names.lookUp("balsa", true).join())
                    .extracting(InetAddress::getHostAddress)
                    .containsExactly("127.0.0.9");
            assertThatThrownBy(names.lookUp("removed", true)::join).hasCauseInstanceOf(UnknownHostException.class);
        } finally {
            System.clearProperty(HOSTS_FILE);
            names.close();
        }
    }
}
