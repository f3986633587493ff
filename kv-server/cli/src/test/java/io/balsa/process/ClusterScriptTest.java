package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@code deploy/local/cluster} in a tree of its own, with a jar that points to the classes under test: what it says and
 * the exit codes that its help names.
 */
final class ClusterScriptTest {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int NO_JAVA = 3;
    private static final int BUILD = 4;
    private static final int STATE = 5;
    private static final long SECONDS_MAX = 600;

    /** What is on the PATH, without java, Maven and, as on a minimal Debian, ps where /proc exists. */
    @TempDir
    static Path tools;

    @TempDir
    Path root;

    private Path script;
    private Path run;
    private int basePort;
    private String out = "";
    private String err = "";

    @BeforeEach
    void copyTheScript() throws IOException {
        Path deploy = Files.createDirectories(root.resolve("deploy/local"));
        for (String name : new String[] {"cluster", "common.bash", "jvm.bash", "archives.bash"}) {
            Files.copy(Path.of("..", "deploy", "local", name), deploy.resolve(name));
        }
        // Recording starts three JVMs on every call here, because a JVM cannot archive classes from directories.
        Files.writeString(
                deploy.resolve("archives.bash"),
                "[[ -n ${RECORD_ARCHIVES:-} ]] || record_class_archives() { :; }\n",
                StandardOpenOption.APPEND);
        script = deploy.resolve("cluster");
        run = root.resolve("a run"); // Each command that is printed must bear the blank.
        writeJar(Files.createDirectories(root.resolve("kv-server/target")).resolve("kv-server.jar"));
        basePort = Ports.freeWithAbove(1, 2, 1_000, 1_001, 1_002);
    }

    @AfterEach
    void wipe() throws Exception {
        cluster("wipe");
    }

    @BeforeAll
    static void linkTools() throws IOException {
        String hidden = "java.*|mvn.*" + (Files.exists(Path.of("/proc/self/stat")) ? "|ps" : "");
        for (String from : new String[] {"/usr/bin", "/bin"}) {
            List<Path> files;
            try (Stream<Path> list = Files.list(Path.of(from))) {
                files = list.filter(file -> !file.getFileName().toString().matches(hidden))
                        .toList();
            }
            for (Path file : files) {
                Path link = tools.resolve(file.getFileName());
                if (!Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
                    Files.createSymbolicLink(link, file);
                }
            }
        }
    }

    /** JUnit would log a warning for every link that it deletes. */
    @AfterAll
    static void unlinkTools() throws IOException {
        try (Stream<Path> links = Files.list(tools)) {
            for (Path link : links.toList()) {
                Files.delete(link);
            }
        }
    }

    private static void writeJar(Path jar) throws IOException {
        List<String> classPath = new ArrayList<>();
        for (String element : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!element.endsWith("test-classes")) {
                classPath.add(Path.of(element).toAbsolutePath().toUri().toString());
            }
        }
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, "io.balsa.Main");
        attributes.put(Attributes.Name.CLASS_PATH, String.join(" ", classPath));
        try (OutputStream file = Files.newOutputStream(jar)) {
            new JarOutputStream(file, manifest).close();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    @Tag("extended")
    void aServerRunsUntilItsLastThreadHasExited() throws Exception {
        String python = "/usr/bin/python3";
        assumeTrue(Files.isExecutable(Path.of(python)), "needs python3");
        String exitsMainThread = """
                import ctypes, threading, time
                def stat(): return open('/proc/self/stat').read().split()
                def linger():
                    while stat()[2] != 'Z': time.sleep(0.01)
                    print(stat()[0], stat()[21], flush=True)
                    time.sleep(600)
                threading.Thread(target=linger).start()
                ctypes.CDLL(None).pthread_exit(None)
                """;
        Process server = new ProcessBuilder(python, "-c", exitsMainThread).start();
        try {
            String pidAndStart = server.inputReader(StandardCharsets.UTF_8).readLine();
            Files.writeString(Files.createDirectories(run.resolve("n1")).resolve("pid"), pidAndStart + "\n");
            Files.writeString(run.resolve("cluster.conf"), "1 " + basePort + " standard\n");
            says(0, "n1 killed", cluster("kill", "n1"));
            says(STATE, "n1 is not running", cluster("kill", "n1"));
        } finally {
            server.destroyForcibly();
        }
    }

    @Test
    @Tag("slow")
    void clusterIsStartedPausedKilledRestartedAndWiped() throws Exception {
        says(0, "1 server(s) up, leader: n1", up());
        says(STATE, "the cluster is already running; see: " + script + " --dir " + shown(run) + " status", up());
        says(USAGE, "unknown server 'n2'; choose one of: n1", cluster("kill", "n2"));
        says(USAGE, "missing server ID; choose one of: n1", cluster("pause"));
        says(0, "n1 paused", cluster("pause", "n1"));
        says(0, " paused ", cluster("status"));
        says(STATE, "the cluster is already running", up());
        says(0, "n1 resumed", cluster("resume", "n1"));
        says(0, "n1 killed", cluster("kill", "n1"));
        for (String command : new String[] {"kill", "pause", "resume"}) {
            says(STATE, "n1 is not running", cluster(command, "n1"));
        }
        says(0, " down ", cluster("status"));
        try (ServerSocket taken = listen(basePort)) {
            says(STATE, "port " + taken.getLocalPort() + " is in use; free it", cluster("restart", "n1"));
        }
        says(0, "n1 restarted", cluster(Map.of("RECORD_ARCHIVES", "yes"), "restart", "n1"));
        says(0, "all servers are down", cluster("down"));
        says(STATE, "contains the data of a 1-node cluster", cluster("up", "--nodes", "3"));
        says(0, "removed the cluster", cluster("wipe"));
        says(STATE, "there is no cluster", cluster("wipe"));
    }

    /** As a shell shows and reads it. */
    private static String shown(Path path) {
        return path.toString().replace(" ", "\\ ");
    }

    @Test
    @Tag("slow")
    void restartWithoutAQuorumNamesTheServersToRestart() throws Exception {
        says(
                0,
                "Logs: " + shown(run) + "/n*/server.log",
                cluster("up", "--nodes", "3", "--base-port", Integer.toString(basePort)));
        for (String id : new String[] {"n1", "n2", "n3"}) {
            says(0, id + " killed", cluster("kill", id));
        }
        says(0, "n1 restarted, but a majority requires 1 more server(s). Run: ", cluster("restart", "n1"));
        String command = out.substring(out.indexOf(": ") + 2).strip();
        assertThat(command).endsWith(" restart n2");
        says(0, "n2 restarted\n", run(Map.of(), "bash", "-c", command));
        says(0, "n1 paused", cluster("pause", "n1"));
        says(0, "n2 restarted, but a majority requires 1 more server(s)", cluster("restart", "n2"));
        assertThat(out).contains(" restart n3");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    @Tag("extended")
    void portInUseIsNamedInTheError(int offset) throws Exception {
        try (ServerSocket taken = listen(basePort + offset)) {
            says(
                    STATE,
                    "port " + taken.getLocalPort() + " is in use; free it, or choose other ports with --base-port",
                    up());
        }
        try (ServerSocket taken = new ServerSocket()) { // On all addresses, which takes this one, too.
            taken.bind(new InetSocketAddress(basePort + offset), 1);
            says(STATE, "port " + (basePort + offset) + " is in use", up());
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc/net/tcp")
    @Tag("extended")
    void portWithAFullAcceptBacklogIsDetectedAsInUse() throws Exception {
        List<Socket> waiting = new ArrayList<>();
        try (ServerSocket taken = listen(basePort)) {
            for (int i = 0; i < 4; i++) { // Nobody accepts: further connections would only time out.
                Socket socket = new Socket();
                waiting.add(socket);
                try {
                    socket.connect(taken.getLocalSocketAddress(), 200);
                } catch (IOException full) {
                    break;
                }
            }
            long start = System.nanoTime();
            says(STATE, "port " + basePort + " is in use", up());
            assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start))
                    .isLessThan(60);
        } finally {
            for (Socket socket : waiting) {
                socket.close();
            }
        }
    }

    @Test
    @Tag("slow")
    void startupErrorNamesAPortThatIsBoundButNotListening() throws Exception {
        try (Socket bound = new Socket()) {
            bound.setReuseAddress(false);
            bound.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), basePort));
            says(STATE, "127.0.0.1:" + basePort + ": Address already in use", up());
            assertThat(err).contains("n1 exited during startup").contains("the cluster did not start");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "x", "64527", "99999", "08081", "", "70000000000000000000"})
    @Tag("extended")
    void invalidBasePortIsRejectedWithTheValidRange(String port) throws Exception {
        says(
                USAGE,
                "--base-port must be a number from 1 to 64526, not '" + port + "'",
                cluster("up", "--base-port", port));
    }

    @Test
    void invalidArgumentsAreRejected() throws Exception {
        says(USAGE, "--base-port needs a value", cluster("up", "--base-port"));
        says(USAGE, "unknown option 'extra'", cluster("up", "extra"));
        says(USAGE, "--nodes must be a number from 1 to 9, not '10'", cluster("up", "--nodes", "10"));
        says(USAGE, "--preset must be lan, standard or wan, not 'fast'", cluster("up", "--preset", "fast"));
        says(USAGE, "unknown command 'start'", cluster("start"));
        for (String command : new String[] {"status", "down", "kill", "pause", "resume", "restart"}) {
            says(STATE, "there is no cluster in " + run, cluster(command));
        }
    }

    @Test
    void heapEnvironmentVariableChangesOnlyTheXmxJvmFlag() throws Exception {
        says(0, "-Xmx256m", cluster("jvm-flags"));
        says(0, out.replace("-Xmx256m", "-Xmx2g"), cluster(Map.of("BALSA_HEAP", "2g"), "jvm-flags"));
        says(USAGE, "such as 512m or 2g, not '2 GB'", cluster(Map.of("BALSA_HEAP", "2 GB"), "jvm-flags"));
        says(USAGE, "unset BALSA_HEAP", cluster(Map.of("BALSA_HEAP", "2g", "BALSA_JAVA_OPTS", "-Xmx1g"), "jvm-flags"));
    }

    @Test
    void serverCompilesNoStartupCodeAndDoesNotPrintThat() throws Exception {
        says(0, "-XX:CompileCommand=quiet -XX:CompileCommand=exclude,picocli.*::* ", cluster("jvm-flags"));
    }

    @Test
    void aotCacheIsUsedOnlyForItsJarWithJdk25AndTheDefaultFlags() throws Exception {
        String uses = """
                source deploy/local/jvm.bash
                unset BALSA_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
                JAR=./a.jar JAVA_MAJOR=25
                uses() { echo "$1: $(launch_code "${2:-server}" | grep -oE 'AOTCache|SharedArchiveFile')"; }
                touch $JAR "$(class_archive server)" "$(class_archive command)"
                uses missing
                source deploy/local/archives.bash
                record_class_archives() { echo recording; touch "$1" "$2"; }
                make_class_archives
                make_class_archives
                uses failed
                echo trained >"$(aot_cache)"
                uses present
                uses command get
                JAVA_MAJOR=26 uses 'other JDK'
                JDK_JAVA_OPTIONS=-Xshare:auto uses 'other flags'
                echo changed >$JAR
                uses stale
                """;
        Process bash =
                new ProcessBuilder("bash", "-c", uses).directory(root.toFile()).start();
        assertThat(bash.inputReader(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "missing: SharedArchiveFile",
                        "recording",
                        "failed: SharedArchiveFile",
                        "present: AOTCache",
                        "command: SharedArchiveFile",
                        "other JDK: SharedArchiveFile",
                        "other flags: SharedArchiveFile",
                        "stale: SharedArchiveFile");
    }

    @Test
    void prepareReportsAFailedAotTrainingAndRepeatsIt() throws Exception {
        String prepares = """
                unset BALSA_JAVA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
                mkdir lib && cp deploy/local/{jvm,archives}.bash "$1" lib && touch lib/balsa.jar
                echo 'find_java() { JAVA_MAJOR=25 JAVA_BUILD=25; }
                  record_class_archives() { echo recording | tee "$1" "$2" ${TRAINS:+"$(aot_cache)"}; }' >>lib/archives.bash
                for TRAINS in '' yes yes; do
                  TRAINS=$TRAINS bash lib/prepare 2>&1 | grep -oE 'recording|could not create'
                done
                """;
        String prepare = Path.of("../deploy/package/prepare").toAbsolutePath().toString();
        Process bash = new ProcessBuilder("bash", "-c", prepares, "bash", prepare)
                .directory(root.toFile())
                .start();
        assertThat(bash.inputReader(StandardCharsets.UTF_8).lines())
                .containsExactly("recording", "could not create", "recording");
    }

    @Test
    void scriptFailsWithAnExplanationIfJavaIsMissingOrTooOld() throws Exception {
        says(
                NO_JAVA,
                "JAVA_HOME is /none, but there is no bin/java in it",
                cluster(Map.of("JAVA_HOME", "/none"), "up"));
        says(NO_JAVA, "no java found: install JDK 25 or later", cluster(Map.of("JAVA_HOME", ""), "up"));
        Path old = Files.createDirectories(root.resolve("old/bin")).resolve("java");
        Files.writeString(old, "#!/bin/sh\necho 'openjdk version \"1.8.0_402\"' >&2\n");
        assertThat(old.toFile().setExecutable(true)).isTrue();
        says(
                NO_JAVA,
                "is Java 1.8.0_402; Balsa needs 25 or later",
                cluster(Map.of("JAVA_HOME", root.resolve("old").toString()), "up"));
        Files.delete(root.resolve("kv-server/target/kv-server.jar"));
        says(BUILD, "is missing and Maven (mvn) is not installed", up());
    }

    @Test
    @Tag("extended")
    void serverStartupFailurePrintsTheServerIdAndItsLogPath() throws Exception {
        says(
                FAILED,
                "n1 exited during startup: ",
                cluster(
                        Map.of("BALSA_JAVA_OPTS", "-XX:NoSuchFlag", "RECORD_ARCHIVES", "yes"),
                        "up",
                        "--nodes",
                        "1",
                        "--base-port",
                        Integer.toString(basePort)));
        assertThat(err).contains(run.resolve("n1/server.log").toString());
    }

    @Test
    void theScriptWorksThroughSymbolicLinks() throws Exception {
        Path bin = Files.createDirectories(root.resolve("a/b in"));
        Files.createSymbolicLink(bin.resolve("relative"), bin.relativize(script));
        Path linkedDirectory = Files.createSymbolicLink(root.resolve("linked"), bin);
        Path link = Files.createSymbolicLink(root.resolve("absolute"), linkedDirectory.resolve("relative"));
        says(0, "Usage: ", run(Map.of(), "bash", link.toString(), "help"));
    }

    @Test
    @Tag("extended")
    void buildPrintsItsStagesAndDefersCreatingClassDataSharingArchives() throws Exception {
        Map<String, String> maven = fakeMaven("mv built.jar kv-server/target/kv-server.jar");
        says(0, "leader: n1", cluster(maven, "up", "--nodes", "1", "--base-port", Integer.toString(basePort)));
        assertThat(err)
                .containsSubsequence(
                        "downloading dependencies",
                        "compiling kv-server (7 files)",
                        "packaging kv-server",
                        "starting 1")
                .doesNotContain("[INFO]", "\033", "creating class archives");
        says(0, "-Xmx", cluster("jvm-flags"));
        assertThat(err).contains("creating class archives");
    }

    @Test
    @Tag("extended")
    void aFailedBuildShowsMavensOutputWithoutEscapeCodes() throws Exception {
        says(BUILD, "the build failed", cluster(fakeMaven("exit 1"), "up"));
        assertThat(err)
                .contains("[INFO] -B -Dquick -pl kv-server/cli -am package")
                .doesNotContain("\033");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3.8.7      | 25.0.1    | 4 | mvn is Maven 3.8.7; Balsa needs 3.10 or later
            3.9.11     | 25.0.1    | 4 | mvn is Maven 3.9.11; Balsa needs 3.10 or later
            3.10.0     | 21.0.9    | 3 | Maven runs on Java 21.0.9; set JAVA_HOME to JDK 25 or later
            3.10.0     | 1.8.0_402 | 3 | Maven runs on Java 1.8.0_402; set JAVA_HOME to JDK 25 or later
            3.10.0     | 25        | 4 | the build failed
            4.0.0-rc-5 | 26-ea     | 4 | the build failed
            """)
    void buildStartsOnlyIfMavenAndItsJavaAreNewEnough(String maven, String java, int code, String message)
            throws Exception {
        says(code, message, cluster(fakeMaven(maven, java, "exit 1"), "up"));
    }

    private Map<String, String> fakeMaven(String command) throws IOException {
        return fakeMaven("3.10.3", "25.0.1", command);
    }

    /** Moves the jar away and returns an environment whose {@code mvn} prints typical output, then runs the command. */
    private Map<String, String> fakeMaven(String version, String javaVersion, String command) throws IOException {
        Files.move(root.resolve("kv-server/target/kv-server.jar"), root.resolve("built.jar"));
        Path bin = Files.createDirectories(root.resolve("maven"));
        Path mvn = Files.writeString(bin.resolve("mvn"), """
                #!/bin/sh
                if [ "$2" = --version ]; then
                  printf '\\033[1mApache Maven %s\\033[m\\nJava version: %s, vendor: Debian\\n'
                  exit
                fi
                echo "[INFO] $*"
                echo '[INFO] Downloading from central: a.pom'
                echo '[INFO] --- compiler:3.16.0:compile (default-compile) @ kv-server ---'
                echo '[INFO] Compiling 7 source files with javac'
                echo '[INFO] --- jar:3.4.2:jar (default-jar) @ kv-server ---'
                printf '\\033[0m'
                printf '\\033[0m' >&2
                """.formatted(version, javaVersion) + command + "\n");
        assertThat(mvn.toFile().setExecutable(true)).isTrue();
        return Map.of("PATH", bin + File.pathSeparator + tools);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    private int up() throws Exception {
        return cluster("up", "--nodes", "1", "--base-port", Integer.toString(basePort));
    }

    private int cluster(String... arguments) throws Exception {
        return cluster(Map.of(), arguments);
    }

    private int cluster(Map<String, String> environment, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", script.toString(), "--dir", run.toString()));
        command.addAll(List.of(arguments));
        return run(environment, command.toArray(String[]::new));
    }

    private int run(Map<String, String> environment, String... command) throws Exception {
        Path outFile = root.resolve("out");
        Path errFile = root.resolve("err");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(outFile.toFile()).redirectError(errFile.toFile());
        builder.environment().put("PATH", tools.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().remove("BALSA_JAVA_OPTS");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(SECONDS_MAX, TimeUnit.SECONDS))
                .as("%s ends", List.of(command))
                .isTrue();
        out = Files.readString(outFile, StandardCharsets.UTF_8);
        err = Files.readString(errFile, StandardCharsets.UTF_8);
        return process.exitValue();
    }

    private void says(int expectedCode, String message, int actualCode) {
        assertThat(expectedCode == 0 ? out : err)
                .as("exit code %d, out: %s, err: %s", actualCode, out, err)
                .contains(message);
        assertThat(actualCode).as(err).isEqualTo(expectedCode);
    }
}
