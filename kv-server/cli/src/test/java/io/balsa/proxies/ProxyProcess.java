package io.balsa.proxies;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A reverse proxy from a Debian package. It runs as a single process, on a free loopback port. */
final class ProxyProcess implements AutoCloseable {
    private static final Path SHIPPED = Path.of("../deploy/examples/proxies");

    /** The shipped configurations use three servers. The others have the program's defaults, and use the first. */
    enum Setup {
        SHIPPED_NGINX,
        SHIPPED_HAPROXY,
        NGINX,
        NGINX_WITH_SLASH,
        NGINX_WITH_PROXIED_PAGE,
        NGINX_WITH_MISSING_PAGE,
        NGINX_WITH_PAGE_URL,
        NGINX_WITH_RATE_LIMIT_PAGE,
        APACHE
    }

    private final int port = Ports.free();
    private final Path directory;
    private final Process process;

    /** Starts the proxy in front of {@code servers}, each a {@code host:port}, and waits until it listens. */
    ProxyProcess(Setup setup, Path parent, List<String> servers) throws IOException {
        directory = Files.createTempDirectory(parent, setup.name());
        Path log = directory.resolve("log");
        process = new ProcessBuilder(command(setup, servers))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await().atMost(LocalNode.WAIT_MAX).until(() -> !process.isAlive() || isListening());
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    private List<String> command(Setup setup, List<String> servers) throws IOException {
        return switch (setup) {
            case SHIPPED_NGINX -> nginx(shipped("nginx.conf", servers));
            case SHIPPED_HAPROXY ->
                List.of("haproxy", "-db", "-dW", "-n", "200", "-f", write(shipped("haproxy.cfg", servers)));
            case NGINX -> nginx(proxyPass(servers.get(0), ""));
            case NGINX_WITH_SLASH -> nginx(proxyPass(servers.get(0) + "/", ""));
            case NGINX_WITH_PROXIED_PAGE -> nginx(proxyPass(servers.get(0), "error_page 502 /50x.html;"));
            case NGINX_WITH_MISSING_PAGE ->
                nginx(proxyPass(servers.get(0), "error_page 502 /50x.html; location = /50x.html { root .; }"));
            case NGINX_WITH_RATE_LIMIT_PAGE ->
                nginx(proxyPass(servers.get(0), "error_page 502 503 = @busy; location @busy { return 429; }"));
            case NGINX_WITH_PAGE_URL -> nginx(proxyPass(servers.get(0), "error_page 502 " + url() + "/sorry;"));
            case APACHE -> apache(servers.get(0));
        };
    }

    private String shipped(String name, List<String> servers) throws IOException {
        String text = Files.readString(SHIPPED.resolve(name)).replace("127.0.0.1:8080", "127.0.0.1:" + port);
        for (int i = 0; i < 3; i++) {
            String example = "10.0.0." + (i + 1) + ":8081";
            assertThat(text).contains(example);
            text = text.replace(example, servers.get(i));
        }
        return text;
    }

    private String proxyPass(String target, String directives) {
        return "server { listen 127.0.0.1:%d; location / { proxy_pass http://%s; } %s }"
                .formatted(port, target, directives);
    }

    private List<String> nginx(String site) throws IOException {
        String file = write("""
                daemon off; master_process off; pid pid; events {}
                http {
                    access_log off;
                    client_body_temp_path temp; proxy_temp_path temp;
                    fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
                    %s
                }
                """.formatted(site));
        return List.of("nginx", "-p", directory.toString(), "-e", "stderr", "-c", file);
    }

    private List<String> apache(String server) throws IOException {
        String file = write("""
                LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
                LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
                LoadModule proxy_module /usr/lib/apache2/modules/mod_proxy.so
                LoadModule proxy_http_module /usr/lib/apache2/modules/mod_proxy_http.so
                ServerName localhost
                DefaultRuntimeDir .
                PidFile pid
                ErrorLog log
                Listen 127.0.0.1:%d
                ProxyPass / http://%s/
                """.formatted(port, server));
        return List.of("apache2", "-X", "-d", directory.toString(), "-f", file);
    }

    private String write(String configuration) throws IOException {
        return Files.writeString(directory.resolve("proxy.conf"), configuration).toString();
    }

    private boolean isListening() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
