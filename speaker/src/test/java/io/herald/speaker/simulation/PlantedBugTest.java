package io.herald.speaker.simulation;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.herald.placement.owners.MoveEffects.Effect;
import io.herald.placement.owners.MoveEffects.Kind;
import io.herald.speaker.simulation.week.Week;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.dynamic.DynamicType.Builder;
import net.bytebuddy.implementation.StubMethod;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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

  @Test
  void cordon_ignoresUdp_isFoundInOrdinaryWeeks() throws Exception {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(weeksWith(CordonIgnoresUdp.class)::run)
        .withMessageContainingAll("node rules on", "cuts UDP", "which is cordoned");
  }

  @Test
  void balance_ignoresTheNodeRules_isFoundInOrdinaryWeeks() throws Exception {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(weeksWith(BalanceIgnoresNodeRules.class)::run)
        .withMessageContainingAll("cuts TCP", "which got too many addresses");
  }

  /**
   * Returns the week simulation with a bug planted in {@code MoveGate.unaccepted}, which lists the
   * effects for which the planner refuses a move.
   */
  private static Runnable weeksWith(Class<?> bug) throws Exception {
    return new Mutated(
            "io.herald.placement.",
            "owners.MoveGate",
            original -> original.visit(Advice.to(bug).on(named("unaccepted"))))
        .copyOf(Weeks.class);
  }

  /**
   * Lets a cordon move an address although the move cuts UDP flows. Byte Buddy appends this advice
   * to {@code MoveGate.unaccepted}, as it does {@link BalanceIgnoresNodeRules}.
   */
  static final class CordonIgnoresUdp {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Enum<?> reason, @Advice.Return(readOnly = false) List<Effect> harm) {
      harm = reason.name().equals("CORDON") ? Weeks.without(Kind.UDP, harm) : harm;
    }
  }

  /** Assumes that TCP survives a move, which is true only if the node rules work. */
  static final class BalanceIgnoresNodeRules {
    @Advice.OnMethodExit
    static void exit(
        @Advice.Argument(0) Enum<?> reason, @Advice.Return(readOnly = false) List<Effect> harm) {
      harm = reason.name().equals("BALANCE") ? Weeks.without(Kind.TCP, harm) : harm;
    }
  }

  /** Runs the week simulation with the seeds 1 to 1000, which all pass with the real planner. */
  public static final class Weeks implements Runnable {
    @Override
    public void run() {
      for (long seed = 1; seed <= 1000; seed++) {
        Week.simulate(seed);
      }
    }

    public static List<Effect> without(Kind kind, List<Effect> effects) {
      return effects.stream().filter(effect -> effect.kind() != kind).toList();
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
