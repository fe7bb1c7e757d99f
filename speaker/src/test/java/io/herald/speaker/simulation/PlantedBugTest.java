package io.herald.speaker.simulation;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.util.function.UnaryOperator;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType.Builder;
import net.bytebuddy.implementation.StubMethod;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Changes one method of the real announcer or planner, in a copy of its class, and expects the
 * simulation to fail.
 */
@Tag("simulation")
@Tag("scale")
class PlantedBugTest {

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
            "io.herald.announcer.",
            type,
            original -> original.method(named(method)).intercept(StubMethod.INSTANCE));

    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(mutated.copyOf(Seeds.class)::run)
        .withMessageContaining("nodes, at");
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

  /** Loads separate copies of one module and the simulation, and shares all other classes. */
  private static final class Mutated extends ClassLoader {
    private final String module;
    private final String type;
    private final UnaryOperator<Builder<?>> change;
    private final ClassFileLocator files = ClassFileLocator.ForClassLoader.of(getParent());

    Mutated(String module, String type, UnaryOperator<Builder<?>> change) {
      super(PlantedBugTest.class.getClassLoader());
      this.module = module;
      this.type = module + type;
      this.change = change;
    }

    Runnable copyOf(Class<? extends Runnable> simulation) throws ReflectiveOperationException {
      return (Runnable) loadClass(simulation.getName()).getConstructor().newInstance();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(module) && !name.startsWith(getClass().getPackageName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      try {
        byte[] code = name.equals(type) ? changed() : files.locate(name).resolve();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    private byte[] changed() throws ClassNotFoundException {
      return change.apply(new ByteBuddy().redefine(Class.forName(type))).make().getBytes();
    }
  }
}
