package io.herald.lab.cli;

import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import java.util.List;

/** The commands that the subcommands of {@code bin/lab} can send to a lab. */
record LabOrders(Lab lab) implements Orders {

  @Override
  public String carryOut(List<String> words) {
    var subject = words.size() > 1 ? words.get(1) : "";
    return switch (words.get(0)) {
      case "power-off" ->
          Orders.said(() -> lab.powerOff(lab.node(subject)), subject + " has no power");
      case "power-on" -> Orders.said(() -> lab.powerOn(lab.node(subject)), subject + " is powered");
      case "cut" -> Orders.said(() -> lab.host(subject).unplug(), subject + "'s cable is pulled");
      case "cut-silently" ->
          Orders.said(
              () -> lab.host(subject).isolate(), subject + " is cut off but keeps its carrier");
      case "cut-speakers" ->
          Orders.said(
              () -> Orders.cutSpeakers(lab.lan(), lab.nodes(), lab.node(subject)),
              subject + "'s speaker and the others do not hear each other");
      case "restore" ->
          Orders.said(
              () -> {
                lab.host(subject).plugIn();
                lab.host(subject).join();
                lab.lan().heal();
              },
              subject + " is connected");
      case "pause" ->
          Orders.said(() -> lab.node(subject).pause(), subject + "'s processes are stopped");
      case "pause-speaker" ->
          Orders.said(
              () -> lab.speaker(lab.node(subject)).pause(), subject + "'s speaker stands still");
      case "continue" ->
          Orders.said(() -> lab.node(subject).resume(), subject + "'s processes continue");
      case "kill-speaker" ->
          Orders.said(
              () -> lab.speaker(lab.node(subject)).kill(), subject + "'s speaker is killed");
      case "start-speaker" ->
          Orders.said(
              () -> lab.speaker(lab.node(subject)).start(), subject + "'s speaker is started");
      case "api" -> api(subject);
      case "status" -> Status.of(lab);
      case "inside" ->
          Orders.commandLine(
              lab.host(subject).namespace().inside(List.of()),
              lab.controlPlane().kubeconfigOn(lab.host(subject)));
      default -> throw new LabException("no such order: " + words);
    };
  }

  private String api(String order) {
    if (order.equals("stop")) {
      return Orders.said(lab.controlPlane()::stop, "the API server is stopped");
    }
    return Orders.said(lab.controlPlane()::start, "the API server answers");
  }
}
