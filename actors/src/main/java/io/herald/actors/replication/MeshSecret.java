package io.herald.actors.replication;

import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.SelfUniqueAddress;

/**
 * The secret that signs the heartbeats if no keys are configured. Each member proposes one, and the
 * first proposal stands.
 */
public final class MeshSecret {

  /** The register's key; its value is hexadecimal. */
  public static final Key<LWWRegister<String>> KEY = LWWRegisterKey.create("mesh-secret");

  private MeshSecret() {}

  public static LWWRegister<String> proposal(SelfUniqueAddress self, String secret) {
    return LWWRegister.create(self, secret, LWWRegister.reverseClock());
  }

  /** Returns the register with its secret replaced. */
  public static LWWRegister<String> replacement(
      LWWRegister<String> register, SelfUniqueAddress self, String secret) {
    return register.withValue(self, secret, (before, value) -> before + 1);
  }
}
