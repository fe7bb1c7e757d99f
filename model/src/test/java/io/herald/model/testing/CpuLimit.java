package io.herald.model.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.time.Duration;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * Fails a test whose thread uses more CPU time than this. It finds work that grows faster than its
 * input. Unlike a timeout, it does not depend on how busy the machine is.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(CpuLimit.Meter.class)
public @interface CpuLimit {
  int seconds();

  /** Measures each invocation of the test. */
  final class Meter implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
        throws Throwable {
      var threads = ManagementFactory.getThreadMXBean();
      long begun = threads.getCurrentThreadCpuTime();
      test.proceed();
      int limit = method.getExecutable().getAnnotation(CpuLimit.class).seconds();
      assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - begun))
          .as("CPU time")
          .isLessThan(Duration.ofSeconds(limit));
    }

    @Override
    public void interceptTestTemplateMethod(
        Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
        throws Throwable {
      interceptTestMethod(test, method, context);
    }
  }
}
