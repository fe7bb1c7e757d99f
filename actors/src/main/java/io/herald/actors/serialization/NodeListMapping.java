package io.herald.actors.serialization;

import io.herald.actors.serialization.proto.ListedNode;
import io.herald.actors.serialization.proto.ListedNodes;
import io.herald.model.nodes.NodeList;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Converts a {@link NodeList} to Protocol Buffers and back. */
final class NodeListMapping {
  private NodeListMapping() {}

  static ListedNodes toProto(NodeList list) {
    ListedNodes.Builder message = ListedNodes.newBuilder().setTerm(list.term());
    // Write the nodes in the order of their names, because that compresses better.
    new TreeMap<>(list.nodes())
        .forEach(
            (name, node) ->
                message.addNodes(
                    ListedNode.newBuilder()
                        .setName(name)
                        .addAllAddresses(
                            node.addresses().stream().map(ProtoMapping::toProto).toList())
                        .setDown(node.down())));
    return message.build();
  }

  static NodeList fromProto(ListedNodes message) {
    Map<String, NodeList.Entry> nodes = new HashMap<>();
    for (ListedNode node : message.getNodesList()) {
      nodes.put(
          node.getName(),
          new NodeList.Entry(
              node.getAddressesList().stream().map(ProtoMapping::fromProto).toList(),
              node.getDown()));
    }
    return new NodeList(message.getTerm(), nodes);
  }
}
