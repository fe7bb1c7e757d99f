package io.herald.actors.replication;

import akka.cluster.ddata.Key;
import akka.cluster.ddata.LWWRegister;
import akka.cluster.ddata.LWWRegisterKey;
import akka.cluster.ddata.SelfUniqueAddress;

/**
 * The replicated secret with which speakers sign their heartbeats if the operator has configured no
 * keys. Each cluster member proposes a secret, and the earliest proposal wins.
 */
public final class MeshSecret {

  /**
   * The key of the Distributed Data register that holds the secret for signing heartbeats, in
   * hexadecimal.
   */
  public static final Key<LWWRegister<String>> KEY = LWWRegisterKey.create("mesh-secret");

  private MeshSecret() {}

  public static LWWRegister<String> proposal(SelfUniqueAddress self, String secret) {
    return LWWRegister.create(self, secret, LWWRegister.reverseClock());
  }

  /**
   * Returns the register with a new secret for signing heartbeats, which wins over the current one.
   * A speaker uses this if the current value is not a valid secret.
   */
  public static LWWRegister<String> replacement(
      LWWRegister<String> register, SelfUniqueAddress self, String secret) {
    return register.withValue(self, secret, (before, value) -> before + 1);
  }
}
