package io.herald.image;

import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import com.google.protobuf.GeneratedMessageLite;
import io.herald.model.json.RestrictedGson;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives the registrations of the native executable from the program's class files and
 * configuration files, and from the list of what the libraries need. The program must be on this
 * JVM's class path.
 */
final class NativeMetadata {
  private static final String MODELS = "io.kubernetes.client.openapi.models.";

  private static final Pattern CONFIGURED_CLASS =
      Pattern.compile("\\b[a-z]+(\\.[a-z0-9]+)*\\.[A-Z][\\w$]*");

  /** The classes that JNA's C library calls, or that JNA maps to C functions and structures. */
  private static final Pattern JNA =
      Pattern.compile("com\\.sun\\.jna\\.(ptr\\.)?[\\w$]+|org\\.pcap4j\\.core\\.NativeMappings.*");

  private final Registrations registrations = new Registrations();
  private final Set<String> packages = new TreeSet<>();
  private final Set<String> unused = new TreeSet<>();

  /**
   * Reads the program.
   *
   * @param program its jars, or its directories of classes
   * @param libraries the file {@code image/native/libraries}
   */
  NativeMetadata(List<Path> program, Path libraries) throws IOException {
    for (String line : Files.readAllLines(libraries)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        List<String> words = List.of(line.split(" +"));
        addLibraryEntry(words.get(0), words.get(1), words.subList(2, words.size()));
      }
    }
    for (Path part : program) {
      if (Files.isDirectory(part)) {
        scan(part);
      } else {
        try (FileSystem jar = FileSystems.newFileSystem(part)) {
          scan(jar.getPath("/"));
        }
      }
    }
  }

  Registrations registrations() {
    return registrations;
  }

  /** Returns the packages whose code gets an error when it uses something unregistered. */
  List<String> strictPackages() {
    return List.copyOf(packages);
  }

  private void addLibraryEntry(String kind, String name, List<String> members) {
    switch (kind) {
      case "jar" -> {}
      case "unused" -> unused.add(name);
      case "type" -> registrations.type(name);
      case "proxy" -> registrations.proxy(name);
      case "resource" -> registrations.resource(name);
      case "new" -> registrations.constructors(load(name).orElseThrow(() -> unknown(name)));
      case "members", "jni" -> {
        Class<?> type = load(name).orElseThrow(() -> unknown(name));
        for (String member : members) {
          List<Member> found = declared(type).filter(each -> isNamed(each, member)).toList();
          if (found.isEmpty()) {
            throw unknown(name + "." + member);
          }
          registrations.members(found.stream());
        }
        if (kind.equals("jni")) {
          registrations.jni(name);
        }
      }
      default -> throw unknown(kind);
    }
  }

  private static boolean isNamed(Member member, String name) {
    return name.equals("new")
        ? member.getName().equals(member.getDeclaringClass().getName())
            && Modifier.isPublic(member.getModifiers())
        : member.getName().equals(name);
  }

  private static IllegalArgumentException unknown(String name) {
    return new IllegalArgumentException(
        "image/native/libraries names " + name + ", which does not exist");
  }

  private void scan(Path root) throws IOException {
    boolean own = Files.exists(root.resolve("io/herald"));
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String path = root.relativize(file).toString();
        if (path.startsWith("META-INF/") || !path.contains("/") && path.endsWith(".class")) {
          continue;
        }
        if (path.endsWith(".class")) {
          addClass(path.replaceFirst("\\.class$", "").replace('/', '.'), file);
        } else if (own) {
          registrations.resource(path);
        }
        if (path.endsWith(".conf")) {
          addConfiguredClasses(Files.readString(file));
        }
      }
    }
  }

  private void addClass(String name, Path file) throws IOException {
    packages.add(name.substring(0, name.lastIndexOf('.')));
    if (JNA.matcher(name).matches()) {
      loadUsed(name).ifPresent(this::addForJna);
    } else if (name.startsWith("io.herald.")) {
      addOwnClass(load(name).orElseThrow());
      try (InputStream classFile = Files.newInputStream(file)) {
        NamedClasses.in(classFile).stream()
            .map(named -> named.replace('/', '.'))
            .filter(named -> named.startsWith(MODELS))
            .forEach(named -> load(named).ifPresent(this::addModel));
      }
    }
  }

  private void addOwnClass(Class<?> type) {
    if (RestrictedGson.isRegistered(type)) {
      registrations.type(type.getName());
      registrations.members(Stream.of(type.getDeclaredFields()).filter(Field::isEnumConstant));
    }
    if (type.isRecord()) {
      registrations.constructors(type);
      registrations.members(
          Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor));
    }
    if (GeneratedMessageLite.class.isAssignableFrom(type)) {
      registrations.type(type.getName());
      registrations.members(
          Stream.of(type.getDeclaredFields()).filter(field -> field.getName().endsWith("_")));
    }
    // Picocli creates commands, mixins and converters, and sets their annotated members.
    if (type.getName().startsWith("io.herald.commands.") && !type.isEnum()) {
      registrations.constructors(type);
      registrations.members(declared(type).filter(NativeMetadata::isForPicocli));
    }
    if (declared(type).anyMatch(member -> Modifier.isNative(member.getModifiers()))) {
      addForJna(type);
    }
  }

  private static boolean isForPicocli(Member member) {
    return Stream.of(((AnnotatedElement) member).getAnnotations())
        .anyMatch(annotation -> annotation.annotationType().getPackageName().equals("picocli"));
  }

  /** Registers a whole class, except for the methods that use AWT's types. */
  private void addForJna(Class<?> type) {
    registrations.jni(type.getName());
    registrations.members(
        declared(type)
            .filter(member -> !member.isSynthetic() && !member.toString().contains("java.awt.")));
  }

  /** Registers a model class of the Kubernetes client, and the classes of its fields. */
  private void addModel(Type type) {
    if (type instanceof ParameterizedType container) {
      Stream.of(container.getActualTypeArguments()).forEach(this::addModel);
    } else if (type instanceof Class<?> model
        && model.getName().startsWith("io.kubernetes.")
        && !registrations.has(model.getName())) {
      registrations.constructors(model);
      Optional.ofNullable(model.getAnnotation(JsonAdapter.class))
          .ifPresent(adapter -> registrations.constructors(adapter.value()));
      for (Field field : model.getDeclaredFields()) {
        if (field.isAnnotationPresent(SerializedName.class)) {
          registrations.members(Stream.of(field));
          addModel(field.getGenericType());
        }
      }
    }
  }

  /**
   * Registers each class that Akka's settings name, and its Scala companion object. The JDK's
   * classes are registered only for lookup.
   */
  private void addConfiguredClasses(String hocon) {
    CONFIGURED_CLASS
        .matcher(hocon.replaceAll("#.*", ""))
        .results()
        .map(MatchResult::group)
        .filter(name -> !isUnused(name))
        .flatMap(name -> Stream.of(name, name.endsWith("$") ? name : name + "$"))
        .forEach(
            name -> {
              registrations.type(name);
              load(name)
                  .filter(type -> !type.getModule().isNamed())
                  .ifPresent(registrations::constructors);
            });
  }

  private boolean isUnused(String name) {
    return unused.stream().anyMatch(name::startsWith);
  }

  private Optional<Class<?>> loadUsed(String name) {
    return isUnused(name) ? Optional.empty() : load(name);
  }

  private static Optional<Class<?>> load(String name) {
    try {
      return Optional.of(Class.forName(name, false, NativeMetadata.class.getClassLoader()));
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }

  private static Stream<Member> declared(Class<?> type) {
    return Stream.of(
            type.getDeclaredFields(), type.getDeclaredMethods(), type.getDeclaredConstructors())
        .<Member>flatMap(Stream::of);
  }
}
