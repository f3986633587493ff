package io.balsa.spring.internal.embedded;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the application as ready only while its embedded node is ready too. It publishes no events, which would
 * overwrite a state that the application has set itself.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private final BooleanSupplier nodeIsReady;

    NodeAvailability(BooleanSupplier nodeIsReady) {
        this.nodeIsReady = nodeIsReady;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        AvailabilityChangeEvent<S> last = super.getLastChangeEvent(type);
        return last != null && last.getState() == ReadinessState.ACCEPTING_TRAFFIC && !nodeIsReady.getAsBoolean()
                ? new AvailabilityChangeEvent<>(this, type.cast(ReadinessState.REFUSING_TRAFFIC))
                : last;
    }
}
