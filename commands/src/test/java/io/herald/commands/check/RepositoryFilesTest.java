package io.herald.commands.check;

import static io.herald.commands.Commands.ADVERTISEMENT;
import static io.herald.commands.Commands.POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Commands;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code check} on files from a repository: parts of a configuration, and files of other
 * tools.
 */
class RepositoryFilesTest {

  private static final String WHOLE =
      POOL.formatted("a", "10.0.0.0/24") + "---\n" + ADVERTISEMENT.formatted("{}");

  private static final String PEER =
      "{apiVersion: metallb.io/v1beta2, kind: BGPPeer, metadata: {name: p},"
          + " spec: {myASN: 1, peerASN: 2, peerAddress: 10.9.0.1, bfdProfile: fast}}\n";

  @TempDir private Path folder;
  private Commands commands;

  @BeforeEach
  void inFolder() {
    commands = new Commands(folder);
  }

  private int check(String... documents) throws Exception {
    return commands.herald("check", "-f", commands.file("objects.yaml", documents));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PEER,
        "{apiVersion: metallb.io/v1beta1, kind: BGPAdvertisement, metadata: {name: a}, spec: {ipAddressPools: [lan], communities: [inside]}}",
        "{apiVersion: metallb.io/v1beta1, kind: L2Advertisement, metadata: {name: a}}",
        "{apiVersion: v1, kind: Service, metadata: {name: w}, spec: {type: LoadBalancer, ports: [{port: 80}]}}"
      })
  void partOfAConfiguration_isAWarning(String object) throws Exception {
    assertThat(check(object)).as(commands.out()).isZero();
    assertThat(commands.out())
        .contains("the files have no IPAddressPool")
        .doesNotContain("ConfigMap");
  }

  @Test
  void partOfAConfiguration_stillHasItsOwnErrors() throws Exception {
    assertThat(check(PEER.replace("myASN: 1", "myASN: 1, password: two words"))).isEqualTo(1);
    assertThat(commands.out()).containsPattern("ERROR .* spec.password: ");
  }

  @Test
  void missingProfile_besideThePools_isAnError() throws Exception {
    assertThat(check(WHOLE, PEER)).isEqualTo(1);
    assertThat(commands.out())
        .containsPattern("ERROR .* there is no BFDProfile \"fast\" .*\n.* with -f");
  }

  @Test
  void nothingForHerald_isAnError() throws Exception {
    assertThat(check("{apiVersion: apps/v1, kind: Deployment, metadata: {name: a}}")).isEqualTo(1);
    assertThat(commands.out()).contains("there is no configuration");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "namespace: metallb | runs in namespace metallb, as the files say",
        "labels: {}         | runs in namespace herald-system, and that configuration without a"
      })
  void assumedNamespace_isReported(String metadata, String note) throws Exception {
    assertThat(check(WHOLE.replace("namespace: metallb-system", metadata))).isZero();
    assertThat(commands.err()).contains(note, "--namespace");
  }

  @Test
  void usualOrGivenNamespace_needsNoNote() throws Exception {
    assertThat(check(WHOLE.replace("metallb-system", "herald-system"))).isZero();
    assertThat(commands.herald("check", "-n", "metallb-system", "-f", commands.file("a", WHOLE)))
        .isZero();
    assertThat(commands.err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"prometheus: {scrapeAnnotations: true}", "configInline: {}"})
  void helmFiles_inADirectory_areSkippedAndReported(String values) throws Exception {
    commands.file("config.yaml", WHOLE);
    commands.file("Chart.yaml", "{apiVersion: v2, name: balancer, version: 1.0.0}");
    commands.file("kustomization.yaml", "resources: [config.yaml]");
    commands.file("values.yaml", values);

    assertThat(commands.herald("check", "-f", folder.toString())).isZero();

    assertThat(commands.out()).isEqualTo("No problems found in 2 objects.\n");
    assertThat(commands.err())
        .contains(
            "skipped " + folder.resolve("Chart.yaml"), "skipped " + folder.resolve("values.yaml"));
  }

  @Test
  void contentOfAConfigMap_inADirectory_isReadEvenIfMisspelt() throws Exception {
    commands.file("config.yaml", "adress-pools: []");

    assertThat(commands.herald("check", "-f", folder.toString())).isEqualTo(1);

    assertThat(commands.out()).contains("write address-pools");
    assertThat(commands.err()).contains("read as the content of MetalLB's ConfigMap");
  }

  @Test
  void subdirectory_isReportedAsSkipped_unlessItIsGivenToo() throws Exception {
    String inner = Files.createDirectory(folder.resolve("config")).toString();
    Files.createDirectory(folder.resolve(".git"));
    commands.file("config/pool.yaml", WHOLE);
    commands.file(
        "release.yaml",
        "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: a}}");

    assertThat(commands.herald("check", "-f", folder.toString(), "-f", inner)).isZero();
    assertThat(commands.err()).doesNotContain("skipped");

    assertThat(commands.herald("check", "-f", folder.toString())).isEqualTo(1);
    assertThat(commands.err()).contains("skipped the subdirectory " + inner);
    assertThat(commands.out()).contains("IPAddressPool with -f").doesNotContain("ConfigMap");
  }

  @Test
  void variable_inAService_isExplained() throws Exception {
    assertThat(
            check(
                WHOLE,
                "{apiVersion: v1, kind: Service, metadata: {name: w}, spec: {type: LoadBalancer, loadBalancerIP: '${IP}', ports: [{port: 80}]}}"))
        .isEqualTo(1);
    assertThat(commands.out()).contains("substitute the variable");
  }
}
