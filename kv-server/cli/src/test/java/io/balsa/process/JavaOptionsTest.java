package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The real launcher and a real JVM, with the JVM options of another program. A small jar stands in for Balsa's. */
@DisabledOnOs(OS.WINDOWS)
final class JavaOptionsTest {
    private static final String TRUST = "-Djavax.net.ssl.trustStore=\"my store\"";

    @TempDir
    static Path home;

    /** Prints the system property that its second argument names. */
    static final class Probe {
        private Probe() {}

        public static void main(String[] arguments) {
            System.out.print(System.getProperty(arguments[1]));
        }
    }

    private record Run(int exit, String out, String err) {}

    @BeforeAll
    static void install() throws Exception {
        Path lib = Files.createDirectory(home.resolve("lib"));
        Files.copy(Path.of("../deploy/local/jvm.bash"), lib.resolve("jvm.bash"));
        Files.copy(
                Path.of("../deploy/package/balsa"),
                Files.createDirectory(home.resolve("bin")).resolve("balsa"));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Probe.class.getName());
        String name = Probe.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(lib.resolve("balsa.jar")), manifest)) {
            jar.putNextEntry(new JarEntry(name));
            Files.copy(Path.of(Probe.class.getResource("/" + name).toURI()), jar);
        }
        // The launcher passes these archives to the JVM, which cannot use them.
        Run archives = bash(Map.of(), """
                JAR=lib/balsa.jar ARCHIVES=cache; source lib/jvm.bash; find_java; mkdir cache
                touch "$(class_archive server)" "$(class_archive command)"
                """);
        assertThat(archives).isEqualTo(new Run(0, "", ""));
        Files.writeString(home.resolve("trust"), TRUST + "\n");
        Files.writeString(home.resolve("agent"), "-Dother=1\n-javaagent:absent.jar\n");
    }

    private static Run bash(Map<String, String> variables, String script) throws IOException, InterruptedException {
        Path err = home.resolve("err");
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script)
                .directory(home.toFile())
                .redirectError(err.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), out, Files.readString(err));
    }

    private static void assertTrustStoreIsUsed(String command, String variable, String options) throws Exception {
        Run run = bash(Map.of(variable, options), "bash bin/balsa " + command + " javax.net.ssl.trustStore");
        assertThat(run.out()).as(run.err()).isEqualTo("my store");
        assertThat(run.exit()).isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get     | JAVA_TOOL_OPTIONS | -XX:AOTCache=app.aot
            get     | JAVA_TOOL_OPTIONS | -javaagent:absent.jar -agentlib:jdwp=transport=absent
            get     | JAVA_TOOL_OPTIONS | -Djava.security.manager -Dcom.sun.management.jmxremote.port=none
            get     | JDK_JAVA_OPTIONS  | --add-modules absent -XX:+UseConcMarkSweepGC
            get     | _JAVA_OPTIONS     | -XX:+UseG1GC -Xshare:on -XX:SharedArchiveFile=app.jsa -Xlog:gc
            restore | _JAVA_OPTIONS     | -Xmx16m
            server  | JAVA_TOOL_OPTIONS | -XX:AOTCache=app.aot -XX:AOTMode=on -XX:+UseG1GC
            server  | _JAVA_OPTIONS     | -Xshare:on -XX:SharedArchiveFile=app.jsa -agentlib:jdwp=transport=absent
            """)
    void optionsOfAnotherProgramAreIgnoredButItsTrustStoreIsUsed(String command, String variable, String options)
            throws Exception {
        assertTrustStoreIsUsed(command, variable, options + " " + TRUST);
    }

    @ParameterizedTest
    @CsvSource({"JDK_JAVA_OPTIONS, @", "JAVA_TOOL_OPTIONS, -XX:VMOptionsFile="})
    void fileOfOptionsIsUsedOnlyIfAllOfThemAreAccepted(String variable, String file) throws Exception {
        assertTrustStoreIsUsed("get", variable, file + "trust");
        assertTrustStoreIsUsed("get", variable, file + "agent " + TRUST);
    }

    @Test
    void commandGetsTheLimitsThatASmallAddressSpaceNeeds() throws Exception {
        String limits = "-XX:CompressedClassSpaceSize=64m -XX:ReservedCodeCacheSize=32m -Xmx64m";
        Run run = bash(Map.of("JAVA_TOOL_OPTIONS", limits), "bash bin/balsa get java.version");
        assertThat(run.err()).contains(limits);
    }

    @Test
    void commandGetsTheMemoryLimitsOfAContainerUnlessTheyAreTooSmall() throws Exception {
        String limits = "-XX:MaxRAMPercentage=75.0 -XX:MaxDirectMemorySize=1g";
        Run run = bash(
                Map.of("JAVA_TOOL_OPTIONS", limits + " -XX:MaxDirectMemorySize=10M"),
                "bash bin/balsa get java.version");
        assertThat(run.err()).contains(limits).doesNotContain("10M");
    }

    @Test
    void serverGetsItsAgents() throws Exception {
        Run run = bash(Map.of("JAVA_TOOL_OPTIONS", "-javaagent:absent.jar"), "bash bin/balsa server java.version");
        assertThat(run.exit()).isNotZero();
        assertThat(run.err()).contains("JAR manifest missing : absent.jar");
    }

    @Test
    void unusableArchiveIsNotReported() throws Exception {
        assertThat(bash(Map.of(), "bash bin/balsa get absent")).isEqualTo(new Run(0, "null", ""));
    }

    /** These flags stand in for the machine's own causes of messages: the JVM warns of an unknown set of log tags. */
    @Test
    void messagesOfTheJvmGoToStandardError() throws Exception {
        Run run = bash(Map.of(), """
                JAR=lib/balsa.jar; source lib/jvm.bash; find_java; command_flags
                "$JAVA" "${FLAGS[@]}" -Xlog:jni+safepoint+os -XX:+PrintCommandLineFlags -jar $JAR get absent
                """);
        assertThat(run.out()).isEqualTo("null");
        assertThat(run.err()).contains("[warning]", "-XX:+PrintCommandLineFlags");
    }
}
