package io.herald.bgp;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Collectors;

final class Recorder implements RouterListener {

  final List<String> problems = new CopyOnWriteArrayList<>();
  volatile List<String> extras = List.of();
  final List<List<Session>> sessions = new CopyOnWriteArrayList<>();

  @Override
  public void sessions(List<Session> all) {
    sessions.add(all);
  }

  @Override
  public void problem(String cause) {
    problems.add(cause);
  }

  @Override
  public void refusedExtras(List<String> refusals) {
    extras = refusals;
  }

  /** Returns the current problem; empty if there is none. */
  String problem() {
    return problems.isEmpty() ? "" : problems.get(problems.size() - 1);
  }

  Map<String, Session> sessionsByPeer() {
    return sessions.isEmpty()
        ? Map.of()
        : sessions.get(sessions.size() - 1).stream()
            .collect(Collectors.toMap(Session::peer, Function.identity()));
  }

  boolean isEstablished(String peer) {
    Session session = sessionsByPeer().get(peer);
    return session != null && session.established();
  }
}
