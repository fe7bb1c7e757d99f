package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.CLUSTER;
import static io.herald.commands.Commands.CONFIG_MAP;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import io.herald.commands.Main;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests manifests in the forms in which editors, shells and Windows save them, and the output of
 * the commands.
 */
@Tag("io")
class FilesAsSavedTest {

  private static final String CONFIG = CONFIG_MAP.formatted("layer2");

  private Commands commands;
  @TempDir private Path folder;

  @BeforeEach
  void inFolder() {
    commands = new Commands(folder);
  }

  private String saved(String name, String text, String charset) throws IOException {
    return Files.write(folder.resolve(name), text.getBytes(Charset.forName(charset))).toString();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, false", "UTF-8, true", "UTF-16LE, true", "UTF-16BE, true"})
  void everyCommand_readsUnicodeWithWindowsLineEndings(String charset, boolean mark)
      throws Exception {
    String text = (mark ? "\uFEFF" : "") + CONFIG.replace("\n", "\r\n");
    String file = saved("config.yaml", text, charset);

    assertThat(commands.herald("check", "-f", file)).as(commands.err()).isZero();
    assertThat(commands.herald("convert", "-f", file)).as(commands.err()).isZero();
    assertThat(commands.out()).contains("192.168.1.210-192.168.1.220");
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG);
    assertThat(commands.herald("plan", "-f", file, "--cluster", cluster)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"check", "convert", "plan"})
  void everyCommand_refusesALegacyCodePageWithCauseAndPosition(String command) throws Exception {
    String file = saved("old.yaml", "# one\n# Büro\n" + CONFIG, "windows-1252");

    assertThat(commands.herald(command, "-f", file)).isEqualTo(2);

    assertThat(commands.err())
        .isEqualToNormalizingNewlines(
            "herald "
                + command
                + ": "
                + file
                + ":2: is not UTF-8 text: there is an invalid character in column 4; save the file as"
                + " UTF-8\n");
  }

  @Test
  void configMap_withATrailingDocumentSeparator_isRead() throws Exception {
    String marked = commands.file("marked.yaml", CONFIG + "    ---\n");
    assertThat(commands.herald("check", "-f", marked)).as(commands.out()).isZero();
    assertThat(commands.out()).contains("No problems found");

    String second = commands.file("second.yaml", CONFIG + "    ---\n    address-pools: []\n");
    assertThat(commands.herald("convert", "-f", second)).isZero();
    assertThat(commands.out()).contains("192.168.1.210-192.168.1.220");
    assertThat(commands.err()).contains("the second document is ignored");
  }

  @Test
  void convert_bareTextOfTwoDocuments_takesTheFirst() throws Exception {
    String pool = "address-pools:\n- {name: a, protocol: layer2, addresses: [10.0.0.0/24]}\n";

    assertThat(commands.herald("convert", "-f", commands.file("bare.yaml", pool, pool))).isZero();
    assertThat(commands.out()).containsOnlyOnce("kind: IPAddressPool");
    assertThat(commands.err()).contains("the second document is ignored");
  }

  /** The bare text is the value of the ConfigMap's key, as older guides show it. */
  @Test
  void bareText_meansTheSameToEveryCommand() throws Exception {
    String good =
        commands.file(
            "good.yaml",
            "address-pools:\n- {name: a, protocol: layer2, addresses: [10.0.0.0/24]}\n");
    assertThat(commands.herald("check", "-f", good)).as(commands.out()).isZero();
    String cluster = commands.file("cluster.yaml", CLUSTER, CONFIG);
    assertThat(commands.herald("plan", "-f", good, "--cluster", cluster)).isEqualTo(1);

    String bad = commands.file("bad.yaml", "address-pools:\n- {name: a, protocol: layer3}\n");
    assertThat(commands.herald("check", "-f", bad)).isEqualTo(1);
    assertThat(commands.out()).contains("unknown protocol \"layer3\"");
  }

  /** MetalLB's Helm charts before 0.13 generated the ConfigMap from these values. */
  @Test
  void helmValues_areAlsoReadAsConfiguration() throws Exception {
    String values =
        """
        controller: {enabled: true}
        configInline:
          address-pools:
          - {name: a, protocol: bgp, auto-assign: false, addresses: [10.0.0.0/24],
             bgp-advertisements: [{localpref: 100}]}
          peers: [{my-asn: 64512, peer-asn: 64513, peer-address: 10.0.0.1}]
        """;
    String file = commands.file("values.yaml", values);
    assertThat(commands.herald("check", "-f", file)).as(commands.out()).isZero();
    assertThat(commands.herald("convert", "-f", file)).as(commands.err()).isZero();
    assertThat(commands.out())
        .contains("peerASN: 64513", "localPref: 100", "autoAssign: false", "10.0.0.0/24");
  }

  @Test
  void poolsInTheValuesOfAHelmRelease_areNamed() throws Exception {
    String release =
        """
        apiVersion: helm.toolkit.fluxcd.io/v2
        kind: HelmRelease
        metadata: {name: metallb}
        spec:
          values:
            configInline:
              address-pools: [{name: a, protocol: layer2, addresses: [10.0.0.0/24]}]
        """;
    commands.herald("check", "-f", commands.file("release.yaml", release));
    assertThat(commands.out()).contains("Helm value configInline", "convert");
  }

  @Test
  void anEmptyFileBesideAValidOne_isNamed() throws Exception {
    String empty = commands.file("empty.yaml", "# later\n");
    assertThat(commands.herald("check", "-f", commands.file("a.yaml", CONFIG), "-f", empty))
        .isZero();
    assertThat(commands.err()).contains("empty.yaml: it is empty");
  }

  @Test
  void everyCommand_reportsAMarkdownCodeFence() throws Exception {
    String file = commands.file("fence.yaml", "```yaml\n" + CONFIG + "```\n");
    for (String command : List.of("check", "convert", "plan")) {
      assertThat(commands.herald(command, "-f", file)).isEqualTo(2);
    }
    assertThat(commands.err().lines()).hasSize(3).allMatch(line -> line.contains("``` marks code"));
  }

  @Test
  void convert_ofAnEmptyFile_reportsThatItIsEmpty() throws Exception {
    assertThat(commands.herald("convert", "-f", commands.file("empty.yaml", "# later\n")))
        .isEqualTo(2);
    assertThat(commands.err()).contains("empty.yaml: there are no objects in it");
  }

  @Test
  void check_unusableAddresses_areErrorsWithTheirFields() throws Exception {
    String pool =
        POOL.formatted("odd", "0.0.0.0/32")
            + "  - 127.0.0.1/32\n  - 224.0.0.5/32\n  - 255.255.255.255/32\n";

    assertThat(
            commands.herald(
                "check", "-f", commands.file("odd.yaml", pool, ADVERTISEMENT.formatted("{}"))))
        .isEqualTo(1);

    assertThat(commands.problems().lines())
        .hasSize(4)
        .allMatch(line -> line.startsWith("ERROR") && line.contains("no Service can have it"))
        .extracting(line -> line.replaceAll(".*(spec.addresses.[0-9].): .*", "$1"))
        .containsExactly(
            "spec.addresses[0]", "spec.addresses[1]", "spec.addresses[2]", "spec.addresses[3]");
  }

  // ---- output

  /**
   * A tenant's text must not change the title of an operator's terminal or look like a separate
   * line.
   */
  @Test
  void textOfAService_inATerminal_isVisibleAndStaysOnItsLine() throws Exception {
    String service =
        """
        apiVersion: v1
        kind: Service
        metadata:
          name: web
          annotations: {metallb.io/address-pool: "a\\e]0;title\\a\\x9b31m\\nerror  b @|red c|@"}
        spec: {type: LoadBalancer, ports: [{port: 80}]}
        """;

    commands.herald(
        "check",
        "-f",
        commands.file(
            "web.yaml",
            POOL.formatted("p", "10.0.0.0/24"),
            ADVERTISEMENT.formatted("{}"),
            service));

    assertThat(commands.out().lines()).hasSize(2);
    assertThat(commands.out())
        .contains("a\\u001b]0;title\\u0007\\u009b31m\\nerror  b @|red c|@")
        .doesNotContain("\u001b", "\u0007", "\u009b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"json", "yaml"})
  void textOfAService_inJsonAndYaml_isEscaped(String format) throws Exception {
    String pool = POOL.formatted("\"\\x9b31m\"", "10.0.0.0/24");

    commands.herald("check", "-o", format, "-f", commands.file("pool.yaml", pool));

    assertThat(commands.out()).containsPattern("\\\\(x|u00)9b31m").doesNotContain("\u009b");
  }

  @Test
  void withoutALocale_nonAsciiLettersArePrintedUnchanged() throws Exception {
    String file =
        commands.file(
            "config.yaml",
            CONFIG_MAP.formatted("layer2").replace("name: default", "name: \"büro 会议\""));
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of("convert", "-f", file));
    Path err = folder.resolve("err");
    var builder = TestProcess.of(command).errorsTo(err);
    builder.environment().keySet().removeIf(name -> name.startsWith("LC_"));
    builder.environment().put("LANG", "C");

    String output = builder.run().output();

    assertThat(Files.readString(err, StandardCharsets.UTF_8))
        .contains("büro 会议")
        .doesNotContain("?");
    assertThat(output).contains("kind: IPAddressPool");
  }
}
