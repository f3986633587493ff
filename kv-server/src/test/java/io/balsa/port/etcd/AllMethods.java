package io.balsa.port.etcd;

import io.balsa.port.etcd.rpc.Method;
import io.balsa.port.etcd.rpc.Methods;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the port's methods by reflection, so that tests cover a new one without being changed. */
public final class AllMethods {
    private AllMethods() {}

    /** Returns all methods, sorted by name. */
    public static List<Method<?, ?>> list() {
        List<Method<?, ?>> methods = new ArrayList<>();
        for (Field field : Methods.class.getFields()) {
            try {
                methods.add((Method<?, ?>) field.get(null));
            } catch (IllegalAccessException impossible) {
                throw new LinkageError(field + " is public", impossible);
            }
        }
        methods.sort(Comparator.comparing(Method::name));
        return methods;
    }
}
