package io.balsa.port.http.admin;

import io.balsa.port.http.server.Headers;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.RoutePermission;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** {@code /openapi.yaml}: serves the OpenAPI document. */
public final class OpenApiService implements Service {
    private static final String PATH = "/openapi.yaml";
    private static final CharSequence YAML = Headers.of("application/yaml");

    @Override
    public void register(Routes routes) {
        byte[] document = document();
        routes.get(PATH, exchange -> exchange.response().send(200, YAML, ByteBuffer.wrap(document)))
                .requires(RoutePermission.NOTHING);
    }

    private static byte[] document() {
        try (InputStream stream = OpenApiService.class.getResourceAsStream(PATH)) {
            if (stream == null) {
                throw new IllegalStateException(PATH + " is not on the class path");
            }
            return stream.readAllBytes();
        } catch (IOException unreadable) {
            throw new IllegalStateException(unreadable);
        }
    }
}
