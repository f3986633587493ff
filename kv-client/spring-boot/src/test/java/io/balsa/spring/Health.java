package io.balsa.spring;

import java.util.Map;
import org.springframework.context.ApplicationContext;

/** What the actuator's health endpoint reports for Balsa. Read by reflection, because its types depend on the version. */
public record Health(String status, Map<?, ?> details) {
    public static Health of(ApplicationContext context) {
        try {
            Object endpoint = context.getBean("healthEndpoint");
            Object health = endpoint.getClass()
                    .getMethod("healthForPath", String[].class)
                    .invoke(endpoint, (Object) new String[] {"balsa"});
            return new Health(
                    health.getClass().getMethod("getStatus").invoke(health).toString(),
                    (Map<?, ?>) health.getClass().getMethod("getDetails").invoke(health));
        } catch (ReflectiveOperationException failure) {
            throw new LinkageError("cannot read the health endpoint", failure);
        }
    }
}
