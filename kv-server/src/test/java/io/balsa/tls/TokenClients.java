package io.balsa.tls;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import javax.net.ssl.SSLContext;

/** TLS clients whose certificate is derived from an operator token. */
public final class TokenClients {
    private TokenClients() {}

    /** Returns a client that presents the token's certificate, and accepts any server. */
    public static SSLContext trustingAll(String token) throws IOException {
        TlsCredentials own = RaftKey.derive(token);
        return ((JdkSslContext) SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .keyManager(own.key(), own.chain())
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .context();
    }
}
