package io.herald.actors.supervision;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reports why an actor failed, which death watch does not tell. It also wraps fatal JVM errors,
 * except OutOfMemoryError, in ordinary exceptions. Otherwise Akka would exit the process and stop
 * every announcement.
 */
public final class FailureInterceptor<T> extends BehaviorInterceptor<T, T> {
  private final Consumer<Throwable> onFailure;

  /**
   * Creates the interceptor for one actor.
   *
   * @param onFailure called on the actor's thread, before its supervisor decides
   */
  public FailureInterceptor(Class<T> messages, Consumer<Throwable> onFailure) {
    super(messages);
    this.onFailure = onFailure;
  }

  @Override
  public Behavior<T> aroundStart(TypedActorContext<T> context, PreStartTarget<T> target) {
    return intercept(() -> target.start(context));
  }

  @Override
  public Behavior<T> aroundReceive(
      TypedActorContext<T> context, T message, ReceiveTarget<T> target) {
    return intercept(() -> target.apply(context, message));
  }

  @Override
  public Behavior<T> aroundSignal(
      TypedActorContext<T> context, Signal signal, SignalTarget<T> target) {
    return intercept(() -> target.apply(context, signal));
  }

  private Behavior<T> intercept(Supplier<Behavior<T>> step) {
    try {
      return step.get();
    } catch (RuntimeException e) {
      onFailure.accept(e);
      throw e;
    } catch (LinkageError | StackOverflowError | AssertionError e) {
      onFailure.accept(e);
      throw new IllegalStateException(e.toString(), e);
    }
  }
}
