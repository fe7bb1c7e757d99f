package io.herald.speaker.simulation;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.implementation.StubMethod;
import net.bytebuddy.matcher.ElementMatchers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Empties one method of the real announcer, in a copy of its class, and expects the simulation to
 * fail.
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
    var simulation =
        new Mutated("io.herald.announcer." + type, method).loadClass(Seeds.class.getName());

    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(((Runnable) simulation.getConstructor().newInstance())::run)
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

  /** Defines the announcer and the simulation again, and shares all other classes. */
  private static final class Mutated extends ClassLoader {
    private final String type;
    private final String method;
    private final ClassFileLocator files = ClassFileLocator.ForClassLoader.of(getParent());

    Mutated(String type, String method) {
      super(PlantedBugTest.class.getClassLoader());
      this.type = type;
      this.method = method;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("io.herald.announcer.")
          && !name.startsWith(getClass().getPackageName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> known = findLoadedClass(name);
      if (known != null) {
        return known;
      }
      try {
        byte[] code = name.equals(type) ? withEmptyMethod() : files.locate(name).resolve();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }

    private byte[] withEmptyMethod() throws ClassNotFoundException {
      return new ByteBuddy()
          .redefine(Class.forName(type))
          .method(ElementMatchers.named(method))
          .intercept(StubMethod.INSTANCE)
          .make()
          .getBytes();
    }
  }
}
