package io.balsa.spring.internal.job;

import io.balsa.spring.LeaderOnly;
import io.balsa.spring.internal.election.Term;
import io.balsa.spring.internal.job.JobRecord.Outcome;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.Assert;

/**
 * Proxies beans that have {@link LeaderOnly} methods, and registers their jobs. The leadership check runs outside
 * existing advice, so a transaction commits while the instance still leads. It runs inside {@code @Async}, on the
 * thread that does the work.
 */
@SuppressWarnings("serial") // Spring's base class is serializable, but post-processors are never serialized.
public final class LeaderOnlyPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements DestructionAwareBeanPostProcessor {
    private static final Log LOG = LogFactory.getLog("io.balsa.spring.LeaderOnlyPostProcessor");

    private final ApplicationContext context;
    private final Map<Class<?>, Map<Method, LeaderOnly>> methodsByClass = new ConcurrentHashMap<>();
    private final Map<Object, Map<Method, Job>> jobsByTarget = Collections.synchronizedMap(new IdentityHashMap<>());
    /** The proxies that were injected into a circular reference before their beans were initialized, by target. */
    private final Map<Object, Object> earlyProxies = Collections.synchronizedMap(new IdentityHashMap<>());

    /** The evaluated election names, because an expression cannot refer to beans during shutdown. */
    private final Map<String, String> electionsByText = new ConcurrentHashMap<>();

    private final Set<String> beanNames = ConcurrentHashMap.newKeySet();

    /** Looked up when the first annotated bean is processed, because a lookup during shutdown could fail. */
    private volatile @Nullable JobRegistry registry;

    public LeaderOnlyPostProcessor(ApplicationContext context) {
        this.context = context;
        this.advisor = new DefaultPointcutAdvisor(
                new AnnotationMatchingPointcut(null, LeaderOnly.class, true), (MethodInterceptor) this::intercept);
        setBeforeExistingAdvisors(true);
        setProxyTargetClass(true);
        // Before the post-processors of @Async, @Retryable and @Scheduled, which must all see the proxy.
        setOrder(LOWEST_PRECEDENCE - 10);
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        if (methods(bean).isEmpty()) {
            return bean;
        }
        Object proxy = proxy(bean, beanName);
        earlyProxies.put(target(bean), proxy);
        return proxy;
    }

    /** Returns a proxy even if the bean has an early one, because the scheduler must never call the bean itself. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (methods(bean).isEmpty()) {
            return bean;
        }
        Object early = earlyProxies.remove(target(bean));
        return early != null ? early : proxy(bean, beanName);
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return jobsByTarget.containsKey(target(bean));
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        jobsByTarget.remove(target(bean));
    }

    /** Returns the names of the beans that have had jobs, including those that have been destroyed. */
    public Set<String> beanNames() {
        return Set.copyOf(beanNames);
    }

    JobRegistry registry() {
        return Objects.requireNonNull(registry);
    }

    /** Returns the job of a method, or empty if it is not {@link LeaderOnly} or its bean has been destroyed. */
    Optional<Job> job(Object bean, Method method) {
        Method specific = AopUtils.getMostSpecificMethod(method, AopProxyUtils.ultimateTargetClass(bean));
        return Optional.ofNullable(
                jobsByTarget.getOrDefault(target(bean), Map.of()).get(specific));
    }

    static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    private Map<Method, LeaderOnly> methods(Object bean) {
        return bean instanceof AopInfrastructureBean
                ? Map.of()
                : methodsByClass.computeIfAbsent(AopProxyUtils.ultimateTargetClass(bean), LeaderOnlyMethods::of);
    }

    private Object proxy(Object bean, String beanName) {
        if (isMissing(ScheduledAnnotationBeanPostProcessor.class)) {
            LOG.warn("The @LeaderOnly methods of bean '" + beanName + "' will not run without @EnableScheduling");
        } else if (isMissing(JobSchedulingPostProcessor.class)) {
            throw new IllegalStateException("The @LeaderOnly methods of bean '" + beanName + "' could run twice,"
                    + " because the application's own ScheduledAnnotationBeanPostProcessor does not record their runs."
                    + " Use @EnableScheduling instead, with a SchedulingConfigurer for your settings.");
        }
        JobRegistry found = context.getBean(JobRegistry.class);
        registry = found;
        Map<Method, Job> jobs = new HashMap<>();
        methods(bean).forEach((method, annotation) -> {
            String election = election(annotation);
            electionsByText.put(annotation.value(), election);
            String defaultName = beanName + "." + method.getName();
            String name = annotation.name().isEmpty() ? defaultName : resolve(annotation.name());
            found.elections().declare(election);
            jobs.put(method, found.register(election, name, annotation.catchUp(), timeout(annotation), defaultName));
        });
        jobsByTarget.put(target(bean), jobs);
        beanNames.add(beanName);
        return super.postProcessAfterInitialization(bean, beanName);
    }

    private boolean isMissing(Class<?> type) {
        return context.getBeanNamesForType(type, false, false).length == 0;
    }

    private String election(LeaderOnly annotation) {
        return annotation.value().isEmpty() ? registry().elections().defaultName() : resolve(annotation.value());
    }

    private Duration timeout(LeaderOnly annotation) {
        String text = resolve(annotation.timeout());
        Duration timeout = text.isBlank() ? registry().properties().timeout() : DurationStyle.detectAndParse(text);
        Assert.state(!timeout.isNegative(), "The timeout of a @LeaderOnly method must not be negative");
        return timeout;
    }

    private String resolve(String text) {
        // The bean factory's own resolver may ignore an unresolved placeholder.
        String expression = context.getEnvironment().resolveRequiredPlaceholders(text);
        if (!expression.contains("#{")) {
            return expression;
        }
        var beans = (ConfigurableBeanFactory) context.getAutowireCapableBeanFactory();
        String value = new EmbeddedValueResolver(beans).resolveStringValue(expression);
        if (value == null) {
            throw new IllegalStateException("The @LeaderOnly expression '" + text + "' evaluates to null");
        }
        return value;
    }

    private @Nullable Object intercept(MethodInvocation invocation) throws Throwable {
        Object bean = Objects.requireNonNull(invocation.getThis());
        Job job = job(bean, invocation.getMethod()).orElseGet(() -> unregisteredJob(bean, invocation.getMethod()));
        Optional<ScheduledRun> scheduled = ScheduledRun.ofCurrentThread().filter(run -> run.job() == job);
        if (scheduled.isPresent()) {
            scheduled.get().intercept(() -> job.execute(invocation::proceed));
        } else if (!registry().elections().run(job.election(), () -> runUnscheduled(job, invocation))) {
            job.skips(Job.Skip.NOT_LEADER).increment();
            LOG.debug("Skipped the " + job + ": this instance is not the leader");
        }
        return null;
    }

    /** Returns a job without meters, for a bean that has been destroyed or a proxy whose target varies. */
    private Job unregisteredJob(Object bean, Method method) {
        Method specific = AopUtils.getMostSpecificMethod(method, AopProxyUtils.ultimateTargetClass(bean));
        LeaderOnly annotation = Objects.requireNonNull(methods(bean).get(specific), () -> "no election for " + method);
        String known = electionsByText.get(annotation.value());
        return new Job(known != null ? known : election(annotation), method.getName(), false, Duration.ZERO);
    }

    /** Runs a direct call, or the asynchronous part of an {@code @Async} method. */
    private static void runUnscheduled(Job job, MethodInvocation invocation) throws Throwable {
        Term.Run run = Term.currentRun().orElseThrow();
        long start = System.nanoTime();
        Outcome outcome = Outcome.FAILURE;
        try {
            job.execute(invocation::proceed);
            outcome = Outcome.SUCCESS;
        } finally {
            if (run.isInterrupted()) {
                outcome = Outcome.INTERRUPTED;
                run.warnInterrupted(job, null);
            }
            job.ran(outcome, System.nanoTime() - start);
        }
    }
}
