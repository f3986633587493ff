package io.balsa.port.etcd.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import org.junit.jupiter.api.Test;

final class MethodsTest {
    @Test
    void typeArgumentsAreThoseOfTheProtoFiles() throws IllegalAccessException {
        assertThat(Methods.class.getFields()).isNotEmpty();
        for (Field field : Methods.class.getFields()) {
            Method<?, ?> method = (Method<?, ?>) field.get(null);
            assertThat(((ParameterizedType) field.getGenericType()).getActualTypeArguments())
                    .as(field.getName())
                    .containsExactly(
                            method.request().getClass(), method.response().getClass());
        }
    }

    @Test
    void namesAndStreamsComeFromTheProtoFiles() {
        assertThat(Methods.PUT.name()).isEqualTo("etcdserverpb.KV/Put");
        assertThat(Methods.PUT.kind()).isEqualTo(Method.Kind.UNARY);
        assertThat(Methods.LOCK.kind()).isEqualTo(Method.Kind.BLOCKING);
        assertThat(Methods.CAMPAIGN.kind()).isEqualTo(Method.Kind.BLOCKING);
        assertThat(Methods.OBSERVE.kind()).isEqualTo(Method.Kind.SERVER_STREAM);
        assertThat(Methods.WATCH.kind()).isEqualTo(Method.Kind.BIDIRECTIONAL);
    }
}
