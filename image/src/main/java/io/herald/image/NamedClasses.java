package io.herald.image;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Set;

/**
 * The classes that a class file references: those that its code uses, and those that it can load by
 * name, because both appear in the constant pool.
 */
final class NamedClasses {
  private NamedClasses() {}

  /** Everything in a class file that may be a class's name, written with slashes. */
  static Set<String> in(InputStream classFile) throws IOException {
    var data = new DataInputStream(classFile);
    data.readLong(); // the mark of a class file, and its version
    int constants = data.readUnsignedShort();
    var names = new HashSet<String>();
    for (int i = 1; i < constants; i++) {
      int tag = data.readUnsignedByte();
      switch (tag) {
        case 1 -> addNames(data.readUTF(), names);
        case 7, 8, 16, 19, 20 -> data.skipNBytes(2);
        case 15 -> data.skipNBytes(3);
        case 3, 4, 9, 10, 11, 12, 17, 18 -> data.skipNBytes(4);
        case 5, 6 -> {
          data.skipNBytes(8);
          i++; // long and double take two places
        }
        default -> throw new IOException("not a class file: constant " + i + " has tag " + tag);
      }
    }
    return names;
  }

  /**
   * Names appear on their own, within descriptors such as {@code (Ljava/lang/String;)V}, and in
   * dotted form.
   */
  private static void addNames(String text, Set<String> names) {
    int start = 0;
    boolean qualified = false;
    for (int i = 0; i <= text.length(); i++) {
      char c = i < text.length() ? text.charAt(i) : ';';
      if (c == '/' || c == '.') {
        qualified = true;
      } else if (!Character.isJavaIdentifierPart(c)) {
        if (qualified) {
          var name = text.substring(start, i).replace('.', '/');
          names.add(name);
          if (name.startsWith("L")) {
            names.add(name.substring(1));
          }
        }
        start = i + 1;
        qualified = false;
      }
    }
  }
}
