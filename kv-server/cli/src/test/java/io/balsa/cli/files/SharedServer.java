package io.balsa.cli.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of test classes whose tests share a server. */
@Timeout(300)
public abstract class SharedServer {
    @SuppressWarnings("NonFinalStaticField") // The classes of one JVM run one at a time.
    protected static FilesServer server;

    @TempDir
    protected Path directory;

    @BeforeAll
    protected static void startServer(@TempDir Path data) throws IOException, InterruptedException {
        server = new FilesServer(data);
    }

    @AfterEach
    protected void resetServer() {
        server.reset();
    }

    @AfterAll
    protected static void stopServer() {
        server.close();
    }

    protected Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
