package io.herald.actors.supervision;

import akka.actor.typed.Behavior;
import akka.actor.typed.BehaviorInterceptor;
import akka.actor.typed.Signal;
import akka.actor.typed.TypedActorContext;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Passes the exception that makes an actor fail to a listener, because Akka's death watch does not
 * always reveal the cause. It also wraps a LinkageError, StackOverflowError or AssertionError in an
 * ordinary exception. Akka would otherwise treat such an error as fatal and exit the process, which
 * would stop the announcement of every address on the node.
 */
public final class FailureInterceptor<T> extends BehaviorInterceptor<T, T> {
  private final Consumer<Throwable> onFailure;

  /**
   * Creates the interceptor for one actor.
   *
   * @param onFailure receives the cause of a failure. It is called on the actor's thread, before
   *     the actor's supervisor handles the failure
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
