package io.herald.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.herald.model.config.BgpCommunity;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.testing.CpuLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.constraints.CharRange;
import net.jqwik.api.constraints.Chars;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.StringLength;
import net.jqwik.api.statistics.Statistics;
import net.jqwik.api.statistics.StatisticsReport;

/** Reading the sources neither throws nor takes long, regardless of their content. */
@net.jqwik.api.Tag("slow")
class ReaderFuzzTest {

  private static final String SEED_TEXT =
      """
      peers:
      - my-asn: 64512
        peer-asn: 64513
        peer-address: 10.0.0.1
        hold-time: 90s
        node-selectors:
        - match-labels: {rack: r1}
          match-expressions: [{key: d, operator: In, values: [a]}]
      bgp-communities: {c: 65535:65281}
      bfd-profiles: [{name: f, receive-interval: 50}]
      address-pools:
      - name: p
        protocol: bgp
        addresses: [198.51.100.0/24, "2001:db8::/64", 10.0.0.1-10.0.0.9]
        auto-assign: false
        bgp-advertisements: [{aggregation-length: 32, localpref: 100, communities: [c]}]
      """;

  private static final String SELECTOR =
      """
      {"matchLabels":{"rack":"r1","example.org/zone":"a-1"},
       "matchExpressions":[{"key":"disk","operator":"In","values":["ssd","nvme"]},
                           {"key":"gpu","operator":"DoesNotExist"}]}
      """;

  private static void check(ParseResult reading) {
    assertThat(reading.configuration().isPresent())
        .isEqualTo(reading.problems().stream().noneMatch(ConfigurationProblem::isInvalidating));
    assertThat(reading.problems()).hasSizeLessThanOrEqualTo(4 * Problems.MAX_PROBLEMS + 40);
    assertThat(reading.problems()).allSatisfy(p -> assertThat(p.toString()).isNotBlank());
  }

  @Property(tries = 1000)
  void configMap_anyText(@ForAll @StringLength(max = 300) String text) {
    check(ConfigMapReaderTest.read(text));
  }

  @Property(tries = 2000)
  void configMap_mutatedText(@ForAll long seed) {
    check(ConfigMapReaderTest.read(mutated(SEED_TEXT, seed, 6, 30)));
  }

  /**
   * Returns the text with up to {@code most} mutations, each of which changes one character or cuts
   * the text.
   */
  private static String mutated(String good, long seed, int most, int longestCut) {
    Random random = new Random(seed);
    StringBuilder text = new StringBuilder(good);
    String alphabet = " \n\t:-[]{}&*!|>'\"%@`#,?<~0189azAZ./\\Uux\u00e9\u0000";
    for (int i = random.nextInt(most); i >= 0; i--) {
      int at = random.nextInt(text.length());
      switch (random.nextInt(3)) {
        case 0 -> text.setCharAt(at, alphabet.charAt(random.nextInt(alphabet.length())));
        case 1 -> text.insert(at, alphabet.charAt(random.nextInt(alphabet.length())));
        default -> text.delete(at, Math.min(text.length() - 1, at + random.nextInt(longestCut)));
      }
    }
    return text.toString();
  }

  /**
   * Tries complete and incomplete escape sequences of every kind in quotes. The parser itself fails
   * on some of them.
   */
  @Property(tries = 2000)
  void configMap_anyEscape(
      @ForAll @CharRange(from = '0', to = 'F') @StringLength(max = 9) String digits,
      @ForAll @Chars({'U', 'u', 'x', 'N', '0', 'q', '\\', '\n'}) char kind) {
    String escape = "\"" + "\\" + kind + digits + "\"";
    check(ConfigMapReaderTest.read("address-pools: " + escape));
    check(ConfigMapReaderTest.read(escape + ": 1"));
  }

  @Property(tries = 1000)
  void addressEntry_anyText(@ForAll @StringLength(max = 60) String entry) {
    check(read(source("IPAddressPool", listing("addresses", new JsonPrimitive(entry)))));
  }

  @Property(tries = 2000)
  @StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
  void addressEntry_almostRange(@ForAll("almostRanges") String entry) {
    ParseResult reading =
        read(source("IPAddressPool", listing("addresses", new JsonPrimitive(entry))));
    check(reading);
    seenBoth(reading.configuration().isPresent());
  }

  /**
   * Tries a valid selector with a few mutations, in every place where an L2Advertisement allows a
   * selector.
   */
  @Property(tries = 2000)
  @StatisticsReport(StatisticsReport.StatisticsReportMode.OFF)
  void selector_mutated(@ForAll long seed) {
    JsonElement selector;
    try {
      selector = JsonParser.parseString(mutated(SELECTOR, seed, 3, 4));
    } catch (JsonParseException e) {
      return; // No server would hold it.
    }
    JsonObject spec = listing("nodeSelectors", selector);
    spec.add("serviceSelectors", spec.get("nodeSelectors"));
    spec.add("ipAddressPoolSelectors", spec.get("nodeSelectors"));
    ParseResult reading = read(BadObjects.GOOD.get(0), source("L2Advertisement", spec));
    check(reading);
    seenBoth(reading.configuration().isPresent());
  }

  private static JsonObject listing(String field, JsonElement item) {
    JsonArray items = new JsonArray();
    items.add(item);
    JsonObject spec = new JsonObject();
    spec.add(field, items);
    return spec;
  }

  /** Checks that the inputs are close to valid: with any seed, some are valid and some are not. */
  private static void seenBoth(boolean valid) {
    Statistics.collect(valid);
    Statistics.coverage(
        seen -> {
          seen.check(true).percentage(share -> share > 3);
          seen.check(false).percentage(share -> share > 3);
        });
  }

  @Property(tries = 1000)
  void duration_anyText(
      @ForAll
          @CharRange(from = '0', to = '9')
          @Chars({'s', 'm', 'h', '.', 'u', 'n', '-', 'µ'})
          @StringLength(max = 40)
          String text) {
    assertThat(GoDuration.parse(text).orElse(java.time.Duration.ZERO).isNegative()).isFalse();
  }

  @Property(tries = 1000)
  void resources_anyTree(@ForAll("trees") JsonElement pool, @ForAll("trees") JsonElement ad) {
    check(read(source("IPAddressPool", pool), source("L2Advertisement", ad)));
  }

  @Property(tries = 1000)
  void bgpResources_anyTree(
      @ForAll("trees") JsonElement peer,
      @ForAll("trees") JsonElement ad,
      @ForAll("trees") JsonElement profile,
      @ForAll("trees") JsonElement community) {
    List<ResourceSource> resources = new ArrayList<>(BadObjects.GOOD);
    resources.add(source("BGPPeer", peer));
    resources.add(source("BGPAdvertisement", ad));
    resources.add(source("BFDProfile", profile));
    resources.add(source("Community", community));
    check(CustomResourceReaderTest.read(resources));
  }

  /** A valid object of each kind, with one value replaced by something else. */
  @Property(tries = 2000)
  void bgpResources_oneValueReplaced(
      @ForAll("validSpecs") Map.Entry<String, JsonObject> valid,
      @ForAll("trees") JsonElement odd,
      @ForAll @IntRange(max = 20) int field) {
    JsonObject spec = valid.getValue().deepCopy();
    List<String> fields = List.copyOf(spec.keySet());
    spec.add(fields.get(field % fields.size()), odd);
    List<ResourceSource> resources = new ArrayList<>(BadObjects.GOOD);
    resources.add(source(valid.getKey(), spec));
    check(CustomResourceReaderTest.read(resources));
  }

  @Property(tries = 1000)
  void peerTimes_anyText(
      @ForAll @StringLength(max = 40) String hold, @ForAll @StringLength(max = 40) String wait) {
    JsonObject spec = JsonParser.parseString(PEER).getAsJsonObject();
    spec.addProperty("holdTime", hold);
    spec.addProperty("keepaliveTime", wait);
    spec.addProperty("connectTime", wait);
    check(read(BadObjects.GOOD.get(0), BadObjects.GOOD.get(1), source("BGPPeer", spec)));
  }

  @Property(tries = 1000)
  void community_anyText(
      @ForAll
          @CharRange(from = '0', to = '9')
          @Chars({':', 'l', 'a', 'r', 'g', 'e', '-'})
          @StringLength(max = 60)
          String text) {
    BgpCommunity.tryParse(text)
        .ifPresent(
            community -> assertThat(BgpCommunity.tryParse(community.toString())).isPresent());
    check(read(source("BGPAdvertisement", listing("communities", new JsonPrimitive(text)))));
  }

  /**
   * With many identical peers, and many advertisements that conflict on every pool, the rules that
   * compare objects neither hang nor report a flood of problems.
   */
  @Example
  @CpuLimit(seconds = 15)
  void rules_amongManyObjects_areQuickAndReportFew() {
    List<ResourceSource> resources = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      JsonObject pool = new JsonObject();
      JsonArray addresses = new JsonArray();
      addresses.add("10." + i / 250 + "." + i % 250 + ".0/24");
      pool.add("addresses", addresses);
      resources.add(named("IPAddressPool", "p" + i, pool));
      JsonObject ad = new JsonObject();
      ad.addProperty("localPref", i);
      resources.add(named("BGPAdvertisement", "a" + i, ad));
      resources.add(named("BGPPeer", "n" + i, JsonParser.parseString(PEER).getAsJsonObject()));
    }

    ParseResult reading = CustomResourceReaderTest.read(resources);

    assertThat(reading.errors()).hasSizeBetween(1, Problems.MAX_PROBLEMS);
  }

  private static final String PEER =
      """
      {"myASN":1,"peerASN":2,"peerAddress":"10.9.0.1","holdTime":"30s","peerPort":179,
       "nodeSelectors":[{"matchLabels":{"a":"b"}}],"routerID":"10.9.0.1","password":"x",
       "keepaliveTime":"3s","connectTime":"9s","vrf":"v","ebgpMultiHop":true}
      """;

  @Provide
  Arbitrary<Map.Entry<String, JsonObject>> validSpecs() {
    return Arbitraries.of(
        Map.entry("BGPPeer", JsonParser.parseString(PEER).getAsJsonObject()),
        Map.entry(
            "BGPAdvertisement",
            JsonParser.parseString(
                    """
                    {"aggregationLength":32,"aggregationLengthV6":128,"localPref":1,
                     "communities":["1:1"],"ipAddressPools":["good"],"peers":["x"],
                     "nodeSelectors":[{}],"serviceSelectors":[{}]}
                    """)
                .getAsJsonObject()),
        Map.entry(
            "BFDProfile",
            JsonParser.parseString("{\"receiveInterval\":50,\"echoMode\":true}").getAsJsonObject()),
        Map.entry(
            "Community",
            JsonParser.parseString("{\"communities\":[{\"name\":\"a\",\"value\":\"1:1\"}]}")
                .getAsJsonObject()));
  }

  private static ResourceSource named(String kind, String name, JsonObject spec) {
    return new ResourceSource(
        new ObjectRef("metallb.io/v1beta1", kind, "ns", name, ""), Map.of(), spec, false);
  }

  private static ParseResult read(ResourceSource... sources) {
    return CustomResourceReaderTest.read(List.of(sources));
  }

  private static ResourceSource source(String kind, JsonElement spec) {
    return new ResourceSource(
        new ObjectRef("metallb.io/v1beta1", kind, "ns", "x", ""),
        Map.of(),
        spec instanceof JsonObject object ? object : new JsonObject(),
        false);
  }

  /**
   * Generates two valid or almost valid addresses, joined exactly or almost as in a range or a
   * CIDR.
   */
  @Provide
  Arbitrary<String> almostRanges() {
    Arbitrary<String> almost =
        Arbitraries.strings().withChars("0123456789abcdefF:.%/").ofMaxLength(46);
    Arbitrary<String> good =
        Arbitraries.of("0.0.0.0", "10.0.0.1", "10.0.0.9", "::", "::ffff:10.0.0.5", "2001:db8::1");
    Arbitrary<String> lengths = Arbitraries.integers().between(-1, 130).map(String::valueOf);
    return Combinators.combine(
            Arbitraries.frequencyOf(Tuple.of(4, good), Tuple.of(1, almost)),
            Arbitraries.of("-", "/", " - ", "--"),
            Arbitraries.frequencyOf(Tuple.of(3, good), Tuple.of(3, lengths), Tuple.of(1, almost)))
        .as((first, joint, last) -> first + joint + last);
  }

  @Provide
  Arbitrary<JsonElement> trees() {
    Arbitrary<String> words =
        Arbitraries.of(
            "addresses",
            "autoAssign",
            "avoidBuggyIPs",
            "serviceAllocation",
            "priority",
            "namespaces",
            "namespaceSelectors",
            "serviceSelectors",
            "matchLabels",
            "matchExpressions",
            "key",
            "operator",
            "values",
            "In",
            "Exists",
            "ipAddressPools",
            "ipAddressPoolSelectors",
            "nodeSelectors",
            "interfaces",
            "preferredNodeSelectors",
            "weight",
            "preference",
            "myASN",
            "peerASN",
            "dynamicASN",
            "peerAddress",
            "interface",
            "holdTime",
            "keepaliveTime",
            "connectTime",
            "passwordSecret",
            "password",
            "bfdProfile",
            "communities",
            "name",
            "value",
            "aggregationLength",
            "localPref",
            "peers",
            "receiveInterval",
            "echoMode",
            "good",
            "90s",
            "65000:1",
            "external",
            "10.0.0.0/24",
            "10.9.0.1",
            "::/0",
            "",
            "x");
    Arbitrary<JsonElement> leaves =
        Arbitraries.oneOf(
            words.map(JsonPrimitive::new),
            Arbitraries.longs().map(JsonPrimitive::new),
            Arbitraries.doubles().map(JsonPrimitive::new),
            Arbitraries.of(true, false).map(JsonPrimitive::new),
            Arbitraries.just(JsonNull.INSTANCE));
    return Arbitraries.recursive(() -> leaves, inner -> containers(words, inner), 0, 4);
  }

  private static Arbitrary<JsonElement> containers(
      Arbitrary<String> words, Arbitrary<JsonElement> inner) {
    return Arbitraries.oneOf(
        inner
            .list()
            .ofMaxSize(3)
            .map(
                items -> {
                  JsonArray array = new JsonArray();
                  items.forEach(array::add);
                  return array;
                }),
        Arbitraries.maps(words, inner)
            .ofMaxSize(4)
            .map(
                entries -> {
                  JsonObject object = new JsonObject();
                  entries.forEach(object::add);
                  return object;
                }));
  }
}
