package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.storage.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(OS.LINUX)
final class OrphansTest {
    static final class Parent {
        private Parent() {}

        public static void main(String[] arguments) throws Exception {
            Process child = new ProcessBuilder("sleep", "120").start();
            Orphans.prevent(child);
            System.out.println(child.pid());
            child.waitFor();
        }
    }

    @Test
    void childEndsWhenItsJvmIsKilled() throws IOException {
        Process parent = ChildJvm.start(Parent.class, List.of());
        Path executable = Path.of("/proc", ChildJvm.lines(parent).readLine(), "exe"); // A zombie has none.
        assertThat(executable).exists();
        parent.destroyForcibly();
        await().atMost(Duration.ofMinutes(1)).until(() -> !Files.exists(executable));
    }
}
