package io.herald.actors.protocol;

/**
 * Tells a speaker that the plan or other replicated data has just been written to it. The speaker
 * then makes Akka's replicator notify its subscribers at once, instead of at the next interval.
 */
public enum PlanPublished {
  NOTICE
}
