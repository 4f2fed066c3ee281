package io.ringhold.bench;

import java.util.Map;
import java.util.Properties;
import site.ycsb.WorkloadException;
import site.ycsb.measurements.Measurements;
import site.ycsb.workloads.CoreWorkload;

/// Holds the settings of YCSB's files `workloada` to `workloadf`, which its jar does not contain.
///
/// D and E insert, so each has a table of its own. That of E is the last one in key order.
enum YcsbWorkload {
  A("a", "zipfian", Map.of("read", 0.5, "update", 0.5)),
  B("a", "zipfian", Map.of("read", 0.95, "update", 0.05)),
  C("a", "zipfian", Map.of("read", 1.0)),
  D("d", "latest", Map.of("read", 0.95, "insert", 0.05)),
  E("e", "zipfian", Map.of("scan", 0.95, "insert", 0.05)),
  F("a", "zipfian", Map.of("read", 0.5, "readmodifywrite", 0.5));

  static {
    // A CoreWorkload needs YCSB's global measurements, although the bench takes its own.
    Measurements.setProperties(new Properties());
  }

  final String table;
  private final String distribution;

  @SuppressWarnings("ImmutableEnumChecker") // Map.of makes immutable maps.
  private final Map<String, Double> shares;

  YcsbWorkload(String table, String distribution, Map<String, Double> shares) {
    this.table = table;
    this.distribution = distribution;
    this.shares = shares;
  }

  CoreWorkload create(int records) {
    var settings = new Properties();
    settings.setProperty("table", table);
    settings.setProperty("recordcount", Integer.toString(records));
    // This count ends nothing here. YCSB only estimates from it how many keys will be inserted.
    settings.setProperty("operationcount", "1000");
    settings.setProperty("requestdistribution", distribution);
    settings.setProperty("maxscanlength", "100");
    settings.setProperty("writeallfields", "true");
    settings.setProperty("readproportion", "0");
    settings.setProperty("updateproportion", "0");
    shares.forEach((kind, share) -> settings.setProperty(kind + "proportion", share.toString()));
    var core = new CoreWorkload();
    try {
      core.init(settings);
    } catch (WorkloadException e) {
      throw new IllegalStateException("YCSB refuses workload " + this + ": " + e.getMessage(), e);
    }
    return core;
  }
}
