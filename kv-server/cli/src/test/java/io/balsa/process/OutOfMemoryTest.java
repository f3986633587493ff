package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.Main;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerJvm;
import io.balsa.testkit.ServerProcess;
import io.netty.channel.DefaultEventLoop;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A standalone server that runs out of memory logs the reason and exits, without any JVM flag that asks for it. */
@Tag("slow")
final class OutOfMemoryTest {
    private static final int EXIT_HALTED = 70;

    /** Ways to run out of memory outside the Raft thread. */
    enum Fault {
        UNCAUGHT,
        LOGGED_BY_NETTY,
        SWALLOWED_HEAP,
        SWALLOWED_DIRECT
    }

    @ParameterizedTest
    @EnumSource
    void theServerLogsTheReasonAndExits(Fault fault, @TempDir Path work) throws Exception {
        Path trigger = work.resolve("trigger");
        List<String> java = List.of(
                ServerJvm.JAVA,
                "-Xmx64m",
                "-XX:TieredStopAtLevel=1",
                "-Dfault=" + fault,
                "-Dtrigger=" + trigger,
                "-cp",
                System.getProperty("java.class.path"),
                FaultyServer.class.getName());
        int port = Ports.free();
        List<String> arguments = List.of(
                "--id=n1",
                "--data-dir=" + work.resolve("data"),
                "--http=127.0.0.1:" + port,
                "--raft=127.0.0.1:" + Ports.free());
        ServerProcess server = new ServerProcess("n1", port, java, arguments, work.resolve("log"));
        server.start();
        try {
            KvHttp http = new KvHttp();
            await().atMost(Duration.ofMinutes(2)).until(() -> http.isReady(server.http()));
            Files.createFile(trigger);
            assertThat(server.awaitExit()).isEqualTo(EXIT_HALTED);
            assertThat(server.logged()).contains("halted because the JVM is out of memory");
        } finally {
            server.kill();
        }
    }

    /** Runs a server, and causes a fault in its JVM once the trigger file exists. */
    static final class FaultyServer {
        private static final List<Object> KEPT = new ArrayList<>();

        private FaultyServer() {}

        public static void main(String[] arguments) {
            new Thread(FaultyServer::causeFault).start();
            Main.main(arguments);
        }

        private static void causeFault() {
            while (!Files.exists(Path.of(System.getProperty("trigger")))) {
                LockSupport.parkNanos(20_000_000);
            }
            Runnable fault = switch (Fault.valueOf(System.getProperty("fault"))) {
                case UNCAUGHT -> FaultyServer::allocateTooMuch;
                case LOGGED_BY_NETTY -> () -> new DefaultEventLoop().execute(FaultyServer::allocateTooMuch);
                case SWALLOWED_HEAP -> () -> swallow(() -> KEPT.add(new byte[8 << 20]));
                case SWALLOWED_DIRECT -> () -> swallow(() -> KEPT.add(ByteBuffer.allocateDirect(2 << 20)));
            };
            fault.run();
        }

        private static void allocateTooMuch() {
            KEPT.add(ByteBuffer.allocateDirect(1 << 30));
        }

        private static void swallow(Runnable allocation) {
            try {
                while (true) {
                    allocation.run();
                }
            } catch (OutOfMemoryError swallowed) {
                // As an executor or a failed promise would.
            }
        }
    }
}
