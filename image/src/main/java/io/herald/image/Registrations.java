package io.herald.image;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.herald.model.json.Records;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The classes, members and resources that the native executable can reach by reflection or JNI.
 * GraalVM calls this reachability metadata.
 */
final class Registrations {
  private final Map<String, Set<Member>> members = new TreeMap<>();
  private final Set<String> forJni = new TreeSet<>();
  private final Set<String> proxies = new TreeSet<>();
  private final Set<String> resources = new TreeSet<>();

  /** Allows looking a class up and listing its members. The class need not exist. */
  void type(String name) {
    members.putIfAbsent(name, new LinkedHashSet<>());
  }

  /** Allows reading, writing or calling these members. */
  void members(Stream<? extends Member> accessed) {
    accessed.forEach(
        member -> {
          type(member.getDeclaringClass().getName());
          members.get(member.getDeclaringClass().getName()).add(member);
        });
  }

  /** Allows creating instances of a class, or getting the instance of a Scala object. */
  void constructors(Class<?> type) {
    type(type.getName());
    members(Stream.of(type.getDeclaredConstructors()));
    members(Stream.of(type.getDeclaredFields()).filter(field -> field.getName().equals("MODULE$")));
  }

  /** Allows C code to use a class and its registered members. */
  void jni(String name) {
    type(name);
    forJni.add(name);
  }

  void proxy(String interfaceName) {
    proxies.add(interfaceName);
  }

  void resource(String glob) {
    resources.add(glob);
  }

  boolean has(String name) {
    return members.containsKey(name);
  }

  boolean has(Member member) {
    return members.getOrDefault(member.getDeclaringClass().getName(), Set.of()).contains(member);
  }

  Set<String> resources() {
    return resources;
  }

  /** Returns the contents of GraalVM's {@code reachability-metadata.json}. */
  JsonElement json() {
    var reflection = new JsonArray();
    members.forEach((name, accessed) -> reflection.add(entry(name, accessed)));
    proxies.forEach(
        name -> reflection.add(Records.write(Map.of("type", Map.of("proxy", List.of(name))))));
    var metadata = new JsonObject();
    metadata.add("reflection", reflection);
    metadata.add(
        "resources", Records.write(resources.stream().map(glob -> Map.of("glob", glob)).toList()));
    return metadata;
  }

  private JsonObject entry(String name, Collection<Member> accessed) {
    var fields = new TreeMap<String, JsonObject>();
    var methods = new TreeMap<String, JsonObject>();
    for (Member member : accessed) {
      var entry = new JsonObject();
      entry.addProperty(
          "name",
          member instanceof Field || member instanceof Method ? member.getName() : "<init>");
      if (member instanceof Executable executable) {
        var parameters = Stream.of(executable.getParameterTypes()).map(Class::getTypeName);
        entry.add("parameterTypes", Records.write(parameters.toList()));
      }
      (member instanceof Field ? fields : methods).put(entry.toString(), entry);
    }
    var entry = new JsonObject();
    entry.addProperty("type", name);
    entry.addProperty("jniAccessible", forJni.contains(name));
    entry.add("fields", Records.write(fields.values()));
    entry.add("methods", Records.write(methods.values()));
    return entry;
  }
}
