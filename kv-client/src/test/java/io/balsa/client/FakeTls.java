package io.balsa.client;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of a fake server.
 *
 * @param protocol {@code TLSv1.3} or {@code TLSv1.2}
 */
record FakeTls(SSLContext context, boolean requiresClientCertificate, String protocol) {
    /** Creates an HTTPS server, or a plain HTTP server if {@code tls} is null. */
    static HttpServer create(InetSocketAddress address, @Nullable FakeTls tls) throws IOException {
        if (tls == null) {
            return HttpServer.create(address, 128);
        }
        HttpsServer server = HttpsServer.create(address, 128);
        server.setHttpsConfigurator(new HttpsConfigurator(tls.context()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setNeedClientAuth(tls.requiresClientCertificate());
                wanted.setProtocols(new String[] {tls.protocol()});
                parameters.setSSLParameters(wanted);
            }
        });
        return server;
    }
}
