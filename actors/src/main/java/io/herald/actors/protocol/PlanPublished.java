package io.herald.actors.protocol;

/** Notifies a speaker that its replica of the address plan or of a table has just changed. */
public enum PlanPublished {
  NOTICE
}
