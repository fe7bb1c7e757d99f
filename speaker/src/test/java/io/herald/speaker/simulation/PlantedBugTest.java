package io.herald.speaker.simulation;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType.Builder;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.implementation.bytecode.assign.Assigner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes one method of Herald, in a copy of its class, and expects the simulation to fail. */
@Tag("simulation")
@Tag("scale")
class PlantedBugTest {
  /** All harms share one copy of the classes, so that those are compiled only once. */
  private static final Mutated WITH_HARMS =
      new Mutated(
          Stream.of(Harm.values()).map(PlantedBugTest::typeOf).collect(Collectors.toSet()),
          PlantedBugTest::withHarms);

  @ParameterizedTest
  @CsvSource({
    "Reconciliation, stop",
    "Reconciliation, applyProbeResult",
    "Claims, onClaim",
    "AnnouncerActor, onStopAnswering"
  })
  void emptyMethod_isFoundWithin200Seeds(String type, String method) throws Exception {
    var mutated =
        new Mutated(
            Set.of("io.herald.announcer." + type),
            (name, original) -> original.method(named(method)).intercept(StubMethod.INSTANCE));

    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(mutated.<Runnable>copyOf(Seeds.class)::run)
        .withMessageContaining("nodes, at");
  }

  @ParameterizedTest
  @EnumSource
  void harm_isFoundByARandomHistory(Harm harm) throws Exception {
    Function<String, String> search = WITH_HARMS.copyOf(Search.class);

    String violation = search.apply(harm.name());

    Trace.print(harm + ": " + violation);
    assertThat(violation).startsWith("seed");
  }

  /** Byte Buddy appends this to each method that a {@link Harm} names. */
  static final class WrongResult {
    @Advice.OnMethodExit
    @SuppressWarnings("UnusedVariable") // Byte Buddy returns the value of the parameter.
    static void exit(
        @Advice.Origin("#t.#m") String method,
        @Advice.AllArguments Object[] arguments,
        @Advice.Return(readOnly = false, typing = Assigner.Typing.DYNAMIC) Object result) {
      result = Harm.resultOf(method, arguments, result);
    }
  }

  private static Builder<?> withHarms(String type, Builder<?> original) {
    Set<String> methods = new HashSet<>();
    for (Harm harm : Harm.values()) {
      if (typeOf(harm).equals(type)) {
        methods.add(harm.method.substring(type.length() + 1));
      }
    }
    return original.visit(
        Advice.to(WrongResult.class).on(namedOneOf(methods.toArray(String[]::new))));
  }

  private static String typeOf(Harm harm) {
    return harm.method.substring(0, harm.method.lastIndexOf('.'));
  }

  /**
   * Returns the violation of the first history that fails with a harm and passes without it. Any
   * change of Herald or the model changes the histories, so the search starts over if the recorded
   * seed no longer finds the harm.
   */
  public static final class Search implements UnaryOperator<String> {
    /**
     * For each history that has run without a bug and passed, the bugs that would have made a
     * difference.
     */
    private static final Map<Long, Set<Harm>> REACHED = new HashMap<>();

    @Override
    public String apply(String name) {
      Harm harm = Harm.valueOf(name);
      long count = Long.getLong("simulation.search", 3000);
      return LongStream.concat(LongStream.of(harm.seed), LongStream.rangeClosed(1, count))
          .filter(seed -> REACHED.computeIfAbsent(seed, Search::reachedBy).contains(harm))
          .mapToObj(seed -> violation(seed, harm).orElse(""))
          .filter(text -> !text.isEmpty() && text.contains(harm.symptom))
          .findFirst()
          .orElse("not found in " + count + " histories");
    }

    private static Set<Harm> reachedBy(long seed) {
      Harm.REACHED.clear();
      return violation(seed, null).isEmpty() ? Set.copyOf(Harm.REACHED) : Set.of();
    }

    private static Optional<String> violation(long seed, Harm harm) {
      Harm.planted = harm;
      try {
        new History(seed).run();
        return Optional.empty();
      } catch (AssertionError e) {
        return e.getMessage().lines().findFirst();
      }
    }
  }

  /** Runs the simulation without any other bug. */
  public static final class Seeds implements Runnable {
    @Override
    public void run() {
      for (long seed = 1; seed <= 200; seed++) {
        SimulationTest.simulate(seed, Bug.NONE);
      }
    }
  }

  /** Loads separate copies of Herald and the simulation, and changes some of the classes. */
  private static final class Mutated extends ClassLoader {
    private final Set<String> types;
    private final BiFunction<String, Builder<?>, Builder<?>> change;
    private final ClassFileLocator files = ClassFileLocator.ForClassLoader.of(getParent());

    Mutated(Set<String> types, BiFunction<String, Builder<?>, Builder<?>> change) {
      super(PlantedBugTest.class.getClassLoader());
      this.types = types;
      this.change = change;
    }

    @SuppressWarnings("unchecked") // The copy implements the same interface of the JDK.
    <T> T copyOf(Class<? extends T> simulation) throws ReflectiveOperationException {
      return (T) loadClass(simulation.getName()).getConstructor().newInstance();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("io.herald.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      try {
        byte[] code = types.contains(name) ? changed(name) : files.locate(name).resolve();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    private byte[] changed(String type) throws ClassNotFoundException {
      return change.apply(type, new ByteBuddy().redefine(Class.forName(type))).make().getBytes();
    }
  }
}
