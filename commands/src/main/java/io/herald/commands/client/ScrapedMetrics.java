package io.herald.commands.client;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The response of a speaker's {@code /metrics} endpoint, in the Prometheus text format. */
public record ScrapedMetrics(String text) {

  private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]|\\\\.)*)\"");

  /** The labels and the value of one time series. */
  public record Sample(Map<String, String> labels, double value) {

    public String label(String name) {
      return labels.getOrDefault(name, "");
    }
  }

  public List<Sample> of(String name) {
    return text.lines()
        .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
        .map(ScrapedMetrics::sample)
        .toList();
  }

  private static Sample sample(String line) {
    Map<String, String> labels = new TreeMap<>();
    int end = line.lastIndexOf('}');
    Matcher matcher = LABEL.matcher(line.substring(0, Math.max(end, 0)));
    while (matcher.find()) {
      labels.put(matcher.group(1), matcher.group(2));
    }
    String[] words = line.substring(end + 1).strip().split(" ", -1);
    String number = words[end < 0 ? 1 : 0];
    return new Sample(labels, number.matches("[-+]?[0-9.eE+-]+") ? Double.parseDouble(number) : 0);
  }
}
